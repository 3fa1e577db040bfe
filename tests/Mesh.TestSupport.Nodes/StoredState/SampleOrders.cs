using System.Text.Encodings.Web;
using System.Text.Json;

namespace Mesh.Tests.Support;

/// <summary>A stored service with indexed members.</summary>
[MeshService("orders")]
public interface ISampleOrders
{
    /// <summary>Replaces the order's note.</summary>
    ValueTask Remind(string note);
}

internal enum SampleOrderStatus
{
    Unpaid,
    Paid,
}

internal sealed record SampleOrder
{
    [Indexed]
    public SampleOrderStatus Status { get; init; }

    [Indexed]
    public int Cents { get; init; }

    public string Note { get; init; } = "";
}

internal sealed class SampleOrders(IState<SampleOrder> state) : ISampleOrders
{
    /// <summary>The number of keys that start with <c>order-</c>, and of the entries in the collection <c>lines</c>.</summary>
    public const int Count = 120;

    public const string Markup = "\"><img src=x onerror=alert(1)><script>alert(2)</script>";

    /// <summary>A key that has collections, a reminder and messages, and that needs escaping in both a URL and HTML.</summary>
    public const string OddKey = "a/../b%2F+ &#?'Zoë 日本😀" + Markup;

    private static readonly DateTimeOffset Future = new(2099, 1, 2, 3, 4, 5, TimeSpan.Zero);

    // The default encoder would escape the markup before it is stored, and then a page that fails to escape it would pass.
    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The sample data, as the lines of <c>pbm state export</c>. No node offers <c>retired</c>, so its message stays waiting.</summary>
    public static IEnumerable<object> Items =>
    [
        .. Enumerable.Range(0, Count).Select(number => CreateKey(
            $"order-{number:000}", new { status = number % 2 == 0 ? "Unpaid" : "Paid", cents = number * 100, note = "Leave at the door" })),
        new
        {
            service = "orders",
            key = OddKey,
            version = 7,
            state = new { status = "Paid", cents = 1, note = Markup },
            reminders = new Dictionary<string, object> { [$"nudge{Markup}"] = new { due = Future, method = "remind", arguments = new { note = Markup } } },
        },
        new { service = "orders", key = OddKey, method = "remind", arguments = new { note = Markup }, tries = 10, parked = true },
        new { service = "orders", key = OddKey, method = "remind", arguments = new { note = "later" }, tries = 3, due = Future },
        new { service = "retired", key = "old", method = "remind", arguments = new { note = "soon" } },
        .. Enumerable.Range(0, Count).Select(number => CreateEntry(OddKey, "lines", $"line-{number:000}", new { sku = $"A{number}", quantity = 2 })),
        CreateEntry(OddKey, "notes", "", "first"),
        CreateEntry(OddKey, "notes", Markup, Markup),
    ];

    public static object CreateKey(string key, object state) => new { service = "orders", key, version = 1, state };

    public static object CreateEntry(string key, string collection, string entry, object value) =>
        new { service = "orders", key, collection, entry, value };

    /// <summary>Returns a file for <c>pbm state import</c>.</summary>
    public static string ToExport(IEnumerable<object> items)
    {
        var lines = items.Select(item => JsonSerializer.SerializeToElement(item, Unescaped)).ToArray();
        var messages = lines.Count(line => line.TryGetProperty("method", out _));
        var entries = lines.Count(line => line.TryGetProperty("collection", out _));
        return $"{string.Join('\n', lines)}\n{JsonSerializer.Serialize(new { keys = lines.Length - messages - entries, messages, entries })}\n";
    }

    public ValueTask Remind(string note)
    {
        state.Value = state.Value with { Note = note };
        return default;
    }
}
