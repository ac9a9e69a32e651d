/// nftables rules that disappear with the process. Start with [NftTable], which is thread-safe.
@NullMarked
package org.vexor.gateway.nft;

import org.jspecify.annotations.NullMarked;
