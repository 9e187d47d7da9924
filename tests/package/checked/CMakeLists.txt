# A project whose plugins get the test of clusterkit_add_plugin() in each of its forms.
cmake_minimum_required(VERSION 3.10)
project(Checked LANGUAGES C)
find_package(ClusterKit REQUIRED)

function(sink name definition)
  clusterkit_add_plugin(${name} KIND sink SOURCES sink.c ${ARGN})
  target_compile_definitions(${name} PRIVATE ${definition})
endfunction()
sink(good GOOD CHECK --set "greeting=good morning")
sink(crashes CRASHES CHECK)
sink(leaks LEAKS CHECK)
sink(lacks-option NEEDS_OPTION CHECK)
sink(has-option NEEDS_OPTION CHECK --set greeting=hello)
sink(unchecked CRASHES NO_CHECK)

# Without CHECK, the test has no arguments.
sink(plain GOOD)
sink(plain-leaks LEAKS)
sink(plain-sanitized SANITIZED)
target_link_options(plain-sanitized PRIVATE -Wl,-z,undefs)
enable_testing()
