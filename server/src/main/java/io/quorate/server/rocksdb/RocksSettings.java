package io.quorate.server.rocksdb;

import static java.util.Objects.requireNonNull;

import io.quorate.journal.Disk;
import io.quorate.replica.ports.DiskSpace;
import io.quorate.store.storage.engine.Engine.Family;
import java.time.Duration;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.DataBlockIndexType;
import org.rocksdb.Env;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.Priority;
import org.rocksdb.WriteBufferManager;

/// RocksDB's options: bounded memory, and durability only through flushes of all families.
///
/// [RocksLibrary] must be loaded first. One cache bounds the memory of blocks, memtables, indexes
/// and filters. One background thread flushes, and there is one compaction thread for every four
/// cores.
final class RocksSettings implements AutoCloseable {
  /// The minimum size of a shard of the block cache. It is this large because a block must fit into
  /// one shard, and files of older versions have their whole filter in one block.
  private static final long CACHE_SHARD = 24L << 20;

  private static final int MAX_CACHE_SHARDS = 16;
  private static final int MAX_COMPACTIONS = 4;

  /// The fraction of the cache that is reserved for indexes, filters and blocks that were read
  /// again. A long scan does not evict them.
  private static final double PROTECTED = 0.5;

  private static final long MAX_MEMTABLE = 16L << 20;
  private static final long MIN_MEMTABLE = 1L << 20;
  private static final int MEMTABLES = 2;

  /// A compaction of the first level reads up to about this many memtables' worth of files. On a
  /// small disk, memtables and files are smaller, so that the compaction's output fits into the
  /// reserve.
  private static final int MEMTABLES_PER_REWRITE = 24;

  /// The size of the first level, as a number of memtables. It equals RocksDB's default of 256 MiB.
  private static final int RECORDS_LEVEL = 16;

  /// A block ends after it has reached this size, so a value of some kilobytes is read and
  /// decompressed without its neighbours.
  private static final int BLOCK = 3 << 10;

  private static final int INDEX_BLOCK = 4 << 10;

  /// The number of index files that triggers a compaction. It is high, because keys arrive in
  /// random order, so that each compaction rewrites all files. Filters keep lookups in several
  /// files cheap.
  private static final int INDEX_FILES = 8;

  /// The size of the index's first level, as a number of memtables. Each compaction that
  /// [#INDEX_FILES] triggers rewrites that level.
  private static final int INDEX_LEVEL = 2;

  /// How long RocksDB must wait before it rewrites files in the last level, which is needless work
  /// here. When a snapshot is released, RocksDB rewrites each file that was moved to the last
  /// level, in case it has entries that only snapshots needed. Reads release snapshots all the
  /// time, and the files of a bulk load have no such entries.
  private static final Duration LAST_LEVEL_DELAY = Duration.ofDays(1);

  /// A memtable's filter and blocks are small, because even an almost empty memtable allocates its
  /// filter and one block. That adds up, because each database has three memtables.
  private static final double MEMTABLE_BLOOM = 0.02;

  private static final long MEMTABLE_BLOCK = 128 << 10;
  private static final int BLOOM_BITS = 10;
  private static final long SYNC_STEP = 1 << 20;

  /// The limit of open files is divided by this number to get the share for value files.
  private static final int VALUE_FILES_PART = 3;

  /// The lowest limit of open tables that RocksDB accepts. It raises a lower limit to this value.
  private static final int MIN_OPEN_TABLES = 20;

  /// The cache's size is divided by this number to get the memory limit for [LongKeys]. RocksDB's
  /// copies of these keys then take about half as much memory as the cache, and deleting such keys
  /// stores them once more.
  private static final int LONG_KEYS_PART = 16;

  /// The size at which RocksDB replaces its manifest, which gets the first and the last key of each
  /// new file. By default, the manifest grows to 1 GiB.
  private static final long MAX_MANIFEST = 4L << 20;

  /// RocksDB's default for `max_manifest_space_amp_pct`, the percentage by which a manifest above
  /// the size limit may grow before it is replaced.
  private static final String MANIFEST_GROWTH = "500";

  private final long longKeyBytes;
  private final int openValueFiles;
  private final int openTables;
  private final long memtableBytes;
  private final long rewriteBytes;
  private final boolean defersCompactions;
  private final LRUCache cache;
  private final WriteBufferManager memtables;
  private final WriteBuffers writeBuffers;
  private final BloomFilter bloom = new BloomFilter(BLOOM_BITS);
  private final DBOptions database;
  private final ColumnFamilyOptions records;
  private final ColumnFamilyOptions index;

  /// Creates the options that all engines of a node share.
  ///
  /// @param openFiles the number of files that each engine may keep open
  /// @param cacheBytes the size of the cache. Memtables take up to two thirds of it
  /// @param disk the space of the file system that holds the engines
  RocksSettings(int openFiles, long cacheBytes, Disk.Space disk) {
    rewriteBytes = DiskSpace.rewriteBytes(disk.total());
    defersCompactions = !hasRoomForCompactions(disk.free());
    memtableBytes = Math.clamp(rewriteBytes / MEMTABLES_PER_REWRITE, MIN_MEMTABLE, MAX_MEMTABLE);
    openValueFiles = Math.max(1, openFiles / VALUE_FILES_PART);
    openTables = openFiles - openValueFiles;
    longKeyBytes = cacheBytes / LONG_KEYS_PART;
    int shards = Math.clamp(cacheBytes / CACHE_SHARD, 1, MAX_CACHE_SHARDS);
    int shardBits = Integer.numberOfTrailingZeros(Integer.highestOneBit(shards));
    cache = new LRUCache(cacheBytes, shardBits, /* strictCapacityLimit= */ false, PROTECTED);
    long bufferBytes = Math.min(MEMTABLES * MAX_MEMTABLE, cacheBytes * 2 / 3);
    memtables = new WriteBufferManager(bufferBytes, cache);
    writeBuffers = new WriteBuffers(bufferBytes);
    int compactions =
        Math.clamp(Runtime.getRuntime().availableProcessors() / 4, 1, MAX_COMPACTIONS);
    var env = Env.getDefault();
    env.setBackgroundThreads(1, Priority.HIGH);
    env.setBackgroundThreads(compactions, Priority.LOW);
    database =
        new DBOptions()
            .setEnv(env)
            .setCreateIfMissing(true)
            .setCreateMissingColumnFamilies(true)
            // RocksDB's own log is off, so without atomic flushes each family would become durable
            // separately.
            .setAtomicFlush(true)
            .setWriteBufferManager(memtables)
            .setMaxBackgroundJobs(compactions + 1)
            .setMaxSubcompactions(compactions)
            .setMaxOpenFiles(openTables)
            .setMaxManifestFileSize(MAX_MANIFEST)
            .setBytesPerSync(SYNC_STEP)
            .setSkipStatsUpdateOnDbOpen(true)
            .setStatsDumpPeriodSec(0)
            .setStatsPersistPeriodSec(0)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setKeepLogFileNum(2)
            .setMaxLogFileSize(SYNC_STEP);
    records = family(table()).setMaxBytesForLevelBase(RECORDS_LEVEL * memtableBytes);
    // The index has a Bloom filter and a hash index in its blocks, because it is read by point
    // lookups that mostly miss the memtable and the cache.
    index =
        family(
                table()
                    .setFilterPolicy(bloom)
                    .setPartitionFilters(true)
                    .setWholeKeyFiltering(true)
                    .setBlockSize(INDEX_BLOCK)
                    .setDataBlockIndexType(DataBlockIndexType.kDataBlockBinaryAndHash))
            .setMemtablePrefixBloomSizeRatio(MEMTABLE_BLOOM)
            .setMemtableWholeKeyFiltering(true)
            .setCompressionType(CompressionType.NO_COMPRESSION)
            .setLevel0FileNumCompactionTrigger(INDEX_FILES)
            .setMaxBytesForLevelBase(INDEX_LEVEL * memtableBytes);
  }

  /// Indexes and filters are partitioned. If they do not fit into the cache, a lookup reads 4 KiB
  /// of each instead of up to a megabyte. None is pinned, because the index of long keys can be as
  /// large as the keys themselves.
  private BlockBasedTableConfig table() {
    return new BlockBasedTableConfig()
        .setBlockCache(cache)
        .setBlockSize(BLOCK)
        .setIndexType(IndexType.kTwoLevelIndexSearch)
        .setCacheIndexAndFilterBlocks(true)
        .setCacheIndexAndFilterBlocksWithHighPriority(true)
        .setPinTopLevelIndexAndFilter(false);
  }

  private ColumnFamilyOptions family(BlockBasedTableConfig table) {
    // The compaction delay is set through properties, because the Java API has no setter for this
    // option.
    var delay = new Properties();
    delay.setProperty(
        "bottommost_file_compaction_delay", String.valueOf(LAST_LEVEL_DELAY.toSeconds()));
    return requireNonNull(
            ColumnFamilyOptions.getColumnFamilyOptionsFromProps(delay), "RocksDB lacks an option")
        .setDisableAutoCompactions(defersCompactions)
        .setTableFormatConfig(table)
        .setWriteBufferSize(memtableBytes)
        .setArenaBlockSize(MEMTABLE_BLOCK)
        .setMaxWriteBufferNumber(MEMTABLES)
        .setTargetFileSizeBase(2 * memtableBytes)
        .setMaxCompactionBytes(rewriteBytes / 2)
        .setCompressionType(CompressionType.LZ4_COMPRESSION);
  }

  /// The options that limit the size of the manifest. They are built by reflection, because the
  /// Java API has no setters for changing them in an open database.
  ///
  /// @param isUsual true for the usual limit; false to make each change of files replace the
  ///   manifest
  static MutableDBOptions manifestLimit(boolean isUsual) {
    try {
      var options = MutableDBOptions.class.getDeclaredConstructor(String[].class, String[].class);
      options.setAccessible(true);
      return options.newInstance(
          new String[] {"max_manifest_file_size", "max_manifest_space_amp_pct"},
          isUsual ? new String[] {"" + MAX_MANIFEST, MANIFEST_GROWTH} : new String[] {"0", "0"});
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("RocksDB's options have another constructor", e);
    }
  }

  boolean hasRoomForCompactions(long freeBytes) {
    return freeBytes >= rewriteBytes / 2;
  }

  /// Whether engines open without automatic compactions. A node that has stopped on a full disk may
  /// have a compaction due that does not fit. That compaction would take the last free space, which
  /// the small rewrites of a delete need.
  boolean defersCompactions() {
    return defersCompactions;
  }

  long longKeyBytes() {
    return longKeyBytes;
  }

  WriteBuffers writeBuffers() {
    return writeBuffers;
  }

  int openValueFiles() {
    return openValueFiles;
  }

  /// Returns the limit of open tables for each engine, if the given number of engines share the
  /// file descriptors of one engine.
  int openTables(int engines) {
    return Math.max(MIN_OPEN_TABLES, openTables / engines);
  }

  DBOptions database() {
    return database;
  }

  ColumnFamilyOptions of(Family family) {
    return switch (family) {
      case REV, META -> records;
      case IDX -> index;
    };
  }

  /// The bytes in the cache; 0 after it was closed.
  synchronized long cachedBytes() {
    return cache.isOwningHandle() ? cache.getUsage() : 0;
  }

  @Override
  public synchronized void close() {
    database.close();
    records.close();
    index.close();
    bloom.close();
    memtables.close();
    cache.close();
  }
}
