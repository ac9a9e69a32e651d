# Builds the bench module if a source is newer than its jar. Sourced after jdk.sh by scripts that define fail().
(
  cd "$(dirname "${BASH_SOURCE[0]}")/.."
  jars=(bench/target/vexor-bench-*.jar)
  if [[ ! -f ${jars[0]} || -n $(find ./*/src/main -newer "${jars[0]}" -print -quit) ]]; then
    rm -f bench/target/vexor-bench-*.jar bench/target/lib/vexor-*.jar # possibly of an earlier version
    JAVA_HOME=$jdk mvn -q -B package -pl bench -am -DskipTests -Dexec.skip >&2 && touch bench/target/vexor-bench-*.jar
  fi
) || fail "the Maven build failed; see its output above"
