// Walks PgBouncer's lists.
#pragma once

// For a StatList of sockets or pools. The body may remove the present element, but cannot break.
// NOLINTBEGIN(bugprone-macro-parentheses): a type and a name cannot have any
// clang-format off
#define FOR_EACH(type, each, list)                                                           \
  for (struct List *each##_item = (list)->head.next, *each##_next = each##_item->next;       \
       each##_item != &(list)->head;                                                         \
       each##_item = each##_next, each##_next = each##_item->next)                           \
    for (type* each = container_of(each##_item, type, head); each != NULL; each = NULL)
// clang-format on
// NOLINTEND(bugprone-macro-parentheses)
