/// Reads the JSON files that users supply. The entry point is [JsonInput].
@NullMarked
package org.vexor.solana.json;

import org.jspecify.annotations.NullMarked;
