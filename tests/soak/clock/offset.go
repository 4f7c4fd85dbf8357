// An addition to Go's package time: the wall clock is wrong by the duration in /tmp/clock-offset, such as "-1h".
// The monotonic clock stays right, as when NTP steps the time of a node.

package time

import "sync/atomic"

var offsetSeconds atomic.Int64

func init() {
	readOffset()
}

func readOffset() {
	text, _ := readFile("/tmp/clock-offset")
	if offset, err := ParseDuration(string(text)); err == nil {
		offsetSeconds.Store(int64(offset / Second))
	}
	AfterFunc(100*Millisecond, readOffset)
}
