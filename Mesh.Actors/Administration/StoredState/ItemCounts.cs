using Mesh.Primitives;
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

    public override string ToString()
    {
        var (keys, messages) = (Plural.Format(Keys, "key", "keys"), Plural.Format(Messages, "message", "messages"));
        return Entries == 0
            ? $"{keys} and {messages}"
            : $"{keys}, {messages} and {Plural.Format(Entries, "entry", "entries")} of collections";
    }
}
