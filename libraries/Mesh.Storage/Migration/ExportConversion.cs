namespace Mesh.Storage.Migration;

/// <summary>Converts the items of an export of an earlier version, as <see cref="StoreConversion"/> converts a store.</summary>
/// <remarks>
/// A later row can make a job a duplicate. So once a key has a row that others depend on, its rows stay in memory until the export ends.
/// They keep their order within the key.
/// </remarks>
internal sealed class ExportConversion(DateTimeOffset now)
{
    private readonly List<MessageItem> _held = [];
    private readonly HashSet<DurableKey> _heldKeys = [];

    /// <summary>Returns the item in the current format, or null if it is left to <see cref="Finish"/>.</summary>
    public StoredItem? Convert(StoredItem? item) => item switch
    {
        KeyItem key => Convert(key),
        LegacyItem message => Convert(message.Row, message.Answers),
        _ => item,
    };

    /// <summary>Returns the rows that were held back, without the duplicates.</summary>
    public IEnumerable<MessageItem> Finish()
    {
        var rows = _held.GroupBy(item => item.Key, item => item.Message).SelectMany(key => LegacyKeyRules.Apply(key.Key, key, now)).ToDictionary();
        return _held.Where(item => rows.ContainsKey(item.Message.Seq)).Select(item => item with { Message = rows[item.Message.Seq] });
    }

    /// <summary>Returns the key without its delayed messages, which <see cref="Finish"/> returns.</summary>
    private KeyItem Convert(KeyItem item)
    {
        if (LegacyReminders.Extract(item.Key, item.Stored.Reminders, now) is not { } extracted)
        {
            return item;
        }

        foreach (var row in extracted.Rows)
        {
            Hold(new(item.Key, row));
        }

        return item with { Stored = item.Stored with { Reminders = extracted.Reminders, Wake = extracted.Wake } };
    }

    private MessageItem? Convert(LegacyRow row, byte[]? answers)
    {
        var item = new MessageItem(row.Key, row.Convert(now)) { Answers = answers };
        if (item.Message is { Kind: WorkKind.Message, Label: null } && !_heldKeys.Contains(row.Key))
        {
            return item;
        }

        Hold(item);
        return null;
    }

    /// <summary>An export has no numbers, so the position takes their place.</summary>
    private void Hold(MessageItem item)
    {
        _heldKeys.Add(item.Key);
        _held.Add(item with { Message = item.Message with { Seq = _held.Count + 1 } });
    }
}

/// <summary>A message in an export of an earlier version.</summary>
internal sealed record LegacyItem(LegacyRow Row) : StoredItem(Row.Key)
{
    /// <inheritdoc/>
    public override int Bytes => Row.Body.Length;
}
