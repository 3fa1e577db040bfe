using System.Text;

namespace Mesh.Storage;

/// <summary>A range of keys in <see cref="TextOrder"/>. Keys never contain U+0000.</summary>
/// <param name="From">The inclusive lower bound.</param>
/// <param name="To">The exclusive upper bound; null for none.</param>
internal sealed record TextRange(string From, string? To)
{
    public static TextRange All { get; } = new("", null);

    public bool IsEmpty => To is not null && TextOrder.Instance.Compare(From, To) >= 0;

    /// <summary>Returns the lowest key that follows a key.</summary>
    public static string GetSuccessor(string key) => key + '\u0001';

    public static TextRange Only(string key) => new(key, GetSuccessor(key));

    /// <summary>Returns the range of the keys that start with a prefix, which must be valid UTF-16.</summary>
    public static TextRange WithPrefix(string prefix)
    {
        for (var rest = prefix.AsSpan(); !rest.IsEmpty;)
        {
            Rune.DecodeLastFromUtf16(rest, out var last, out var length);
            rest = rest[..^length];
            if (Rune.TryCreate(last.Value == 0xD7FF ? 0xE000 : last.Value + 1, out var next))
            {
                return new(prefix, $"{rest}{next}");
            }
        }

        return new(prefix, null);
    }

    public bool Contains(string key) => TextOrder.Instance.Compare(key, From) >= 0 && (To is null || TextOrder.Instance.Compare(key, To) < 0);

    /// <summary>Returns the part of the range that a scan has not reached after it has passed a key.</summary>
    public TextRange Skip(string key, bool isDescending)
    {
        if (isDescending)
        {
            return To is null || TextOrder.Instance.Compare(key, To) < 0 ? this with { To = key } : this;
        }

        return TextOrder.Instance.Compare(key, From) >= 0 ? this with { From = GetSuccessor(key) } : this;
    }
}
