// The simulation's settings of jemalloc, which reads them by this name when the process starts
// (core/daemon/allocator.cpp has the daemon's). A seed uses all the memory of the one before again, so none
// goes back to the system, and few huge pages hold it all: a twentieth of the time was spent on finding small
// ones. Free extents of any size are split, or each seed with swaps would add megabytes.
extern "C" {
[[gnu::visibility("default")]] extern const char* const malloc_conf;
const char* const malloc_conf =
    "narenas:1,thp:always,metadata_thp:always,dirty_decay_ms:-1,lg_extent_max_active_fit:64";
}
