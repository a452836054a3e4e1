package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PrincipalNamesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          DEFAULT;                                 false; false; nn/h1@HERE; nn/h1@HERE
          DEFAULT;                                 true;  false; nn/h1@HERE; nn@HERE
          DEFAULT;                                 false; true;  nn/h1@HERE; nn/h1
          DEFAULT;                                 true;  true;  nn/h1@HERE; nn
          DEFAULT;                                 true;  true;  nn/h1@AWAY; nn/h1@AWAY
          DEFAULT;                                 true;  true;  ann;        ann
          RULE:[2:$1@$0](.*@AWAY)s/@.*// DEFAULT;  true;  true;  nn/h1@AWAY; nn
          RULE:[2:$1@$0](.*@AWAY)s/@.*// DEFAULT;  true;  true;  nn@AWAY;    nn@AWAY
          RULE:[2:$1](nn|jn)s/.*/hdfs/DEFAULT;     true;  true;  jn/h1@HERE; hdfs
          RULE:[2:$1](nn|jn)s/.*/hdfs/DEFAULT;     true;  true;  dn/h1@HERE; dn
          RULE:[1:$1]s/n/m/g;                      true;  true;  ann@AWAY;   amm
          RULE:[1:$1]s/n/m/;                       true;  false; ann@AWAY;   amn@AWAY
          RULE:[2:$2-$1];                          true;  true;  a$1/h@HERE; h-a$1
          RULE:[1:$1@$0] DEFAULT;                  true;  true;  ann@HERE;   ann@HERE
          """)
  void firstRuleThatAppliesGivesTheName(
      String rules, boolean removesHost, boolean removesRealm, String principal, String name) {
    assertThat(PrincipalNames.parse(rules, removesHost, removesRealm).nameOf(principal, "HERE"))
        .isEqualTo(name);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "default",
        "RULE:[:$1]",
        "RULE:[1:$2]",
        "RULE:[1:$]",
        "RULE:[1:$1]([)",
        "RULE:[1:$1]s/a/$1/",
        "RULE:[1:$1]/L"
      })
  void wrongRuleIsRefusedAtTheStart(String rule) {
    assertThatThrownBy(() -> PrincipalNames.parse("DEFAULT\n" + rule, false, false))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("--zookeeper-auth-to-local has the wrong rule");
  }
}
