# shellcheck shell=sh
# Prints "throttled" if the container reaches its CPU limit in nearly every period of the scheduler, with cgroup v2 or v1.

# sample: sets periods and throttled to the counts since the container has started.
sample() {
  periods=0 throttled=0
  for file in /sys/fs/cgroup/cpu.stat /sys/fs/cgroup/cpu/cpu.stat; do
    [ ! -r "$file" ] || while read -r name count; do
      case $name in nr_periods) periods=$count ;; nr_throttled) throttled=$count ;; esac
    done <"$file"
  done
}

# stays_throttled SECONDS COUNT: succeeds if that happens at least COUNT times meanwhile, and in four of five periods.
stays_throttled() {
  periods_before=$periods throttled_before=$throttled
  sleep "$1"
  sample
  count=$((throttled - throttled_before))
  [ "$count" -ge "$2" ] && [ "$((count * 5))" -ge "$(((periods - periods_before) * 4))" ]
}

# Probes and starts are throttled for a moment, too. The short looks keep the answer quick for such a container.
sample
if [ "$throttled" -ge 30 ] && stays_throttled 0.3 1 && stays_throttled 2 10; then echo throttled; fi
