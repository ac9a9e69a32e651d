/// Rules of nftables that go with the program, however it ends. Entry type: [NftTable].
@NullMarked
package org.vexor.gateway.nft;

import org.jspecify.annotations.NullMarked;
