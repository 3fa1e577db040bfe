using System.Globalization;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>The numbers of items in an export.</summary>
internal readonly record struct ItemCounts(long Keys, long Messages, long Entries = 0)
{
    public ItemCounts Add(StoredItem item) => item switch
    {
        KeyItem => this with { Keys = Keys + 1 },
        MessageItem => this with { Messages = Messages + 1 },
        _ => this with { Entries = Entries + 1 },
    };

    public override string ToString() => Entries == 0
        ? string.Create(CultureInfo.InvariantCulture, $"{Keys} keys and {Messages} messages")
        : string.Create(CultureInfo.InvariantCulture, $"{Keys} keys, {Messages} messages and {Entries} entries of collections");
}
