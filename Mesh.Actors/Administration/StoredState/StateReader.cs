using System.Globalization;
using System.Text.Json;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Storage.Migration;

namespace Mesh.Administration;

/// <summary>Reads the lines of <see cref="StateLine"/>, and counts what they have.</summary>
internal sealed class StateReader(TextReader lines)
{
    private static readonly int MaxStateBytes = new StoreOptions().MaxStateBytes;

    /// <summary>The items that were read.</summary>
    public ItemCounts Counts { get; private set; }

    /// <summary>What is wrong with the last line, which counts what there should be; null if it is right.</summary>
    public string? Incomplete { get; private set; } = "its last line, which has the counts, is missing";

    /// <summary>Returns the items in the current format. Some rows of an earlier version come only at the end.</summary>
    /// <exception cref="FormatException">A line is none of an export; the message names it.</exception>
    public IEnumerable<StoredItem> Read()
    {
        var conversion = new ExportConversion(TimeProvider.System.GetUtcNow());
        for (var number = 1; lines.ReadLine() is { } line; number++)
        {
            if (!string.IsNullOrWhiteSpace(line) && conversion.Convert(ItemOf(line, number)) is { } item)
            {
                yield return PortableLinks.PrepareImport(item);
            }
        }

        foreach (var item in conversion.Finish())
        {
            yield return PortableLinks.PrepareImport(item);
        }
    }

    /// <summary>The size of a key, as a commit counts it where that matters.</summary>
    private static int BytesOf(Storage.StoredState stored)
    {
        var bytes = (stored.State?.Length ?? 0) + (stored.Reminders?.Length ?? 0);
        try
        {
            return bytes <= MaxStateBytes ? bytes : bytes - ReminderColumn.Parse(stored.Reminders).OverheadBytes;
        }
        catch (JsonException)
        {
            return bytes;
        }
    }

    private StoredItem? ItemOf(string line, int number)
    {
        try
        {
            var (item, exported) = StateLine.Read(line);
            switch (item)
            {
                case KeyItem { Stored: var stored } when BytesOf(stored) is var bytes && bytes > MaxStateBytes:
                    throw new FormatException($"has {bytes} bytes of state and reminders; the maximum is {MaxStateBytes}.");
                case not null:
                    Counts = Counts.Add(item);
                    break;
                default:
                    Incomplete = exported == Counts ? null : $"it has {Counts}, but {exported} were exported";
                    break;
            }

            return item;
        }
        catch (FormatException fault)
        {
            throw new FormatException(string.Create(CultureInfo.InvariantCulture, $"Line {number} {fault.Message}"), fault);
        }
    }
}
