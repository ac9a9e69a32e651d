package org.vexor.node.cli.stream;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.proto.InstructionFilter;
import org.vexor.solana.Pubkey;

/// Parses the value of `--instruction`: `PROGRAM[,OFFSET=HEX...][,size=BYTES]`.
final class InstructionOption {
  private static final Pattern CONDITION =
      Pattern.compile("size=(?<size>\\d{1,9})|(?<offset>\\d{1,9})=(?<hex>(\\p{XDigit}{2}){1,128})");

  private InstructionOption() {}

  /// @throws IllegalArgumentException if the text is malformed
  static InstructionFilter parse(String text) {
    String[] parts = text.split(",", -1);
    var filter =
        InstructionFilter.newBuilder().setProgramId(Pubkey.fromBase58(parts[0]).toString());
    for (int i = 1; i < parts.length; i++) {
      Matcher condition = CONDITION.matcher(parts[i]);
      boolean isMatch = condition.matches();
      if (isMatch && condition.group("size") != null && !filter.hasDataSize()) {
        filter.setDataSize(Integer.parseInt(condition.group("size")));
      } else if (isMatch && condition.group("hex") != null) {
        filter
            .addMemcmpBuilder()
            .setOffset(Integer.parseInt(condition.group("offset")))
            .setBytes(ByteString.copyFrom(HexFormat.of().parseHex(condition.group("hex"))));
      } else {
        throw new IllegalArgumentException(
            "expected OFFSET=HEX, such as 0=02000000, or one size=BYTES, but got '%s'"
                .formatted(parts[i]));
      }
    }
    return filter.build();
  }
}
