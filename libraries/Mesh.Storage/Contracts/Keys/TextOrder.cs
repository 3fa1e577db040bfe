namespace Mesh.Storage;

/// <summary>Orders text by Unicode code point, as SQLite and PostgreSQL's "C" collation do. Ordinal order differs for surrogate pairs.</summary>
internal sealed class TextOrder : IComparer<string>
{
    public static TextOrder Instance { get; } = new();

    public int Compare(string? x, string? y)
    {
        var common = x.AsSpan().CommonPrefixLength(y);
        if (common == x!.Length || common == y!.Length)
        {
            return x.Length.CompareTo(y!.Length);
        }

        return GetRank(x[common]).CompareTo(GetRank(y[common]));
    }

    private static int GetRank(char character) => char.IsSurrogate(character) ? character + 0x10000 : character;
}
