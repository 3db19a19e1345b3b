/** sh: prints the MiB of all processes. Pages that they share count once. */
export const usedMib = `cat /proc/[0-9]*/smaps_rollup 2>/dev/null | awk '/^Pss:/ { sum += $2 } END { print int(sum / 1024) }'`;
