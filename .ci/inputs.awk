# Reads the checksums of all files, and prints those on which a part depends. .ci/inputs calls it.
#
# A part depends on the tests that it runs, on the classes and resources that those tests use, and on all files that
# are neither tests nor pages. The tags in a test's source say which parts run it. In doubt, a file counts.

BEGIN {
  # The tags that select the tests of a part. The parts verify, unit and system have rules of their own in runs().
  split(own_tags, names, " ")
  for (i in names) tag_of[names[i]] = names[i]
  tag_of["seeds"] = "sweeps"
  tag_of["doors"] = "door"
  gsub(/ /, "|", own_tags)
  has_own_part = " (" own_tags ") "
  reads_all_pages = part ~ /^(build|sources|manual)$/
  reads_all_tests = part ~ /^(build|sources|lint)$/
  MUTANTS = "simulation/src/test/resources/io/quorate/simulation/mutants/"
}

{
  line[NR] = $0
  path[NR] = file = substr($0, index($0, "  ") + 2)
  if (file ~ /\/src\/test\/java\/.*\.java$/) file_of[class_of(file)] = file
}

END {
  if (!reads_all_tests) find_used_tests()
  for (i = 1; i <= NR; i++) if (counts(path[i])) print line[i]
}

function counts(file) {
  if (file ~ /\.md$|^docs\// && file !~ /\/src\//) return reads_all_pages || is_named_page(file)
  if (reads_all_tests) return 1
  if (file ~ /^(\.github\/|\.build\/budgets$)/) return 0
  if (file ~ /^compat\/etcd\/judge\//) return part == "judge"
  if (file ~ /^models\//) return part == "models"
  # This part also builds the tests of the Spring modules and of the examples, as other projects would.
  if (file ~ /^(java\/spring[^\/]*|examples\/[^\/]*)\/src\/test\// && part == "consumers") return 1
  if (file !~ /\/src\/test\// || file ~ /^compat\//) return 1
  if (file ~ /\/src\/test\/java\//) return file in used
  if (index(file, MUTANTS) == 1) return file_of["io.quorate.simulation.mutants.Mutant"] in used
  return module_of(file) in used_module
}

function class_of(file) {
  sub(/.*\/src\/test\/java\//, "", file)
  sub(/\.java$/, "", file)
  gsub(/\//, ".", file)
  return file
}

function module_of(file) {
  sub(/\/src\/test\/.*/, "", file)
  return file
}

# Whether a test of the part has the end of the page's path in a string.
function is_named_page(file,    name) {
  for (name in named_page) if (substr(file, length(file) - length(name) + 1) == name) return 1
  return 0
}

function find_used_tests(    class, i) {
  for (class in file_of) read_tags(class)
  for (class in file_of) if (runs(class)) use(class)
  for (i = 1; i <= NR; i++) {
    # JUnit loads the extensions that these files name, and a mutant names the tests that it runs.
    if (path[i] ~ /\/src\/test\/resources\/META-INF\/services\// && module_of(path[i]) in used_module) use_named(path[i], "")
    if (part == "mutants" && index(path[i], MUTANTS) == 1) use_named(path[i], "")
  }
}

# Notes the tags of a class and of its methods, each between spaces. TagsTest ensures that tags have these forms, and
# that no class inherits a tag other than slow and variants.
function read_tags(class,    file, text, tag) {
  file = file_of[class]
  while ((getline text <file) > 0) {
    if (text ~ /^[ \t]*@(Tag\(|(Variants\.)?OneProtocol)/) {
      tag = text
      sub(/\).*/, "", tag)
      tag = tag ~ /Variants|OneProtocol/ ? "variants" : tag ~ /Programs\.TAG/ ? "consumers" : tolower(tag)
      gsub(/.*\((suite\.)?|"/, "", tag)
      tags[class] = tags[class] " " tag " "
      if (text ~ /^@/) class_tags[class] = class_tags[class] " " tag " "
    } else if (text ~ /^[a-z ]*class [A-Za-z0-9]+ extends / && text !~ /^ /) {
      has_parent[class] = 1
    }
  }
  close(file)
}

# Whether the part may run a test of the class.
function runs(class,    is_unit) {
  is_unit = class ~ /(Test|Tests|TestCase|\.Test[^.]*)$/ # as for Surefire
  if (part == "models" || (!is_unit && class !~ /IT$/)) return 0
  if (part == "verify") return is_unit ? class_tags[class] !~ / slow / : tags[class] ~ / smoke /
  if (part != "unit" && part != "system") return index(tags[class], " " tag_of[part] " ")
  if (class_tags[class] ~ has_own_part) return 0
  if (part == "unit") return is_unit && (tags[class] ~ / (slow|variants) / || class in has_parent)
  return !is_unit && (tags[class] ~ / variants / || class_tags[class] !~ / (smoke|door|lint) /)
}

function use(class,    file, package) {
  if (!(class in file_of) || file_of[class] in used) return
  file = file_of[class]
  used[file] = used_module[module_of(file)] = 1
  package = class
  sub(/[^.]*$/, "", package)
  use_named(file, package, tags[class] !~ / (sources|manual) /)
}

# Uses each class that a file names outside of comments. With with_pages, it also notes the pages that the file names.
function use_named(file, package, with_pages,    text, count, words, i, name, found) {
  while ((getline text <file) > 0) {
    if (text ~ /^ *\/\//) continue
    if (with_pages && match(text, /"[^"]*\/[^"]*\.md"/)) named_page[substr(text, RSTART + 1, RLENGTH - 2)] = 1
    count = split(text, words, /[^A-Za-z0-9_.]+/)
    # The name of a class ends with its first capitalized word.
    for (i = 1; i <= count; i++) if (match(words[i], /^([a-z0-9]+\.)*[A-Z][A-Za-z0-9_]*/)) found[substr(words[i], 1, RLENGTH)] = 1
  }
  close(file)
  for (name in found) {
    use(name)
    use(package name)
    use("io.quorate." name)
  }
}
