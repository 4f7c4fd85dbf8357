# Prints all blocks, free blocks and the block size of the volume: those that the test has set, or those of an empty one.
busybox cat "$STAGE/blocks" 2>/dev/null || echo 262144 262144 4096
