using System.Collections.Immutable;
using System.Text;

namespace Mesh.TestKit.Tests.Collections;

/// <summary>What the collections of one shelf must contain.</summary>
internal sealed record ShelfModel(ImmutableSortedDictionary<string, string> Texts, ImmutableSortedDictionary<long, string> Numbers)
{
    public static IComparer<string?> Utf8Order { get; } = Comparer<string?>.Create((x, y) =>
        x is null || y is null ? (x is not null).CompareTo(y is not null) : Encoding.UTF8.GetBytes(x).AsSpan().SequenceCompareTo(Encoding.UTF8.GetBytes(y)));

    public static ShelfModel Empty { get; } = new(ImmutableSortedDictionary.Create<string, string>(Utf8Order), ImmutableSortedDictionary<long, string>.Empty);

    public (ShelfModel After, List<string> Results) Run(IEnumerable<ShelfStep> steps)
    {
        var (texts, numbers, results) = (Texts, Numbers, new List<string>());
        foreach (var step in steps)
        {
            results.Add(Run(ref texts, step, step.Text, key => step.Operation == ShelfOperation.Prefix
                ? key.StartsWith(step.Text, StringComparison.Ordinal)
                : Utf8Order.Compare(key, step.Text) >= 0 && Utf8Order.Compare(key, step.OtherText) < 0));
            results.Add(Run(ref numbers, step, step.Number, key => key > step.Number && key <= step.OtherNumber));
        }

        return (new(texts, numbers), results);
    }

    private static string Run<TKey>(ref ImmutableSortedDictionary<TKey, string> map, ShelfStep step, TKey key, Func<TKey, bool> isInRange)
        where TKey : notnull
    {
        var entries = map.Where(entry => isInRange(entry.Key));
        (map, var result) = step.Operation switch
        {
            ShelfOperation.Set => (map.SetItem(key, step.OtherText), ""),
            ShelfOperation.Remove => (map.Remove(key), ""),
            ShelfOperation.Clear => (map.Clear(), ""),
            ShelfOperation.Get => (map, $"{map.ContainsKey(key)} {map.GetValueOrDefault(key)}"),
            ShelfOperation.Count => (map, $"{map.Count}"),
            _ => (map, string.Join(' ', (step.IsDescending ? entries.Reverse() : entries).Take(step.Limit ?? int.MaxValue))),
        };
        return result;
    }
}
