# Lets compilers and linters keep their heaps in transparent huge pages, which makes them faster, above all in a virtual machine.
# Do not start nodes with this, because it changes the memory that a process uses.
export GLIBC_TUNABLES=${GLIBC_TUNABLES-glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864}
