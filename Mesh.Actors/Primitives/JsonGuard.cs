using System.Collections.Immutable;
using System.Text.Json;

namespace Mesh.Primitives;

/// <summary>Rejects nulls that the JSON reader accepts.</summary>
internal static class JsonGuard
{
    /// <summary>Returns the list if it has no null entries.</summary>
    /// <exception cref="JsonException">The list is null or has a null entry.</exception>
    public static ImmutableArray<T> List<T>(ImmutableArray<T> items)
        where T : class =>
        items.IsDefault || items.Any(item => item is null) ? throw new JsonException("A list is null, or contains a null element.") : items;

    /// <summary>Returns the list of numbers if there is one.</summary>
    /// <exception cref="JsonException">The list is null.</exception>
    public static ImmutableArray<T> Numbers<T>(ImmutableArray<T> numbers)
        where T : struct =>
        numbers.IsDefault ? throw new JsonException("A list is null.") : numbers;
}
