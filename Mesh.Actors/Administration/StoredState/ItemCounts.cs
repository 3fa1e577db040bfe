using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Storage.Migration;

namespace Mesh.Administration;

/// <summary>The numbers of items in an export.</summary>
internal readonly record struct ItemCounts(long Keys, long Messages, long Entries = 0, long InboxIds = 0)
{
    public ItemCounts Add(StoredItem item) => item switch
    {
        KeyItem => this with { Keys = Keys + 1 },
        MessageItem or LegacyItem => this with { Messages = Messages + 1 },
        InboxIdItem => this with { InboxIds = InboxIds + 1 },
        _ => this with { Entries = Entries + 1 },
    };

    public override string ToString()
    {
        List<string> parts = [Plural.Format(Keys, "key", "keys"), Plural.Format(Messages, "message", "messages")];
        if (Entries > 0)
        {
            parts.Add($"{Plural.Format(Entries, "entry", "entries")} of collections");
        }

        if (InboxIds > 0)
        {
            parts.Add(Plural.Format(InboxIds, "inbox ID", "inbox IDs"));
        }

        return $"{string.Join(", ", parts[..^1])} and {parts[^1]}";
    }
}
