get_property(folders GLOBAL PROPERTY clusterkit_folders)
list(JOIN folders "\n" folders)
file(CONFIGURE OUTPUT folders.txt CONTENT "${folders}\n")

clusterkit_test(tidy_test LABEL tidy FOLDERS . SOURCES layers.cpp source_tree.cpp)
target_compile_definitions(tidy_test PRIVATE CLUSTERKIT_SOURCE_DIR="${CMAKE_SOURCE_DIR}"
  CLUSTERKIT_FOLDERS="${CMAKE_CURRENT_BINARY_DIR}/folders.txt")

add_test(NAME tidy_words COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/words_test.py)
set_tests_properties(tidy_words PROPERTIES LABELS tidy TIMEOUT 300)

add_test(NAME tidy_portability COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/portability_test.py)
set_tests_properties(tidy_portability PROPERTIES LABELS tidy TIMEOUT 120)

add_test(NAME tidy_contributor_docs COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/contributor_docs_test.py)
set_tests_properties(tidy_contributor_docs PROPERTIES LABELS tidy TIMEOUT 120)
