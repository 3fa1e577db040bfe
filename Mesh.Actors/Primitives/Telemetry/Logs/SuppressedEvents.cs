using System.Collections;
using System.Globalization;

namespace Mesh.Telemetry;

/// <summary>
/// The state of a log event that also reports how many like it were suppressed, in its text and in its values. Immutable.
/// </summary>
/// <param name="text">The event's own text.</param>
/// <param name="values">The event's own values.</param>
/// <param name="omitted">How many like it were suppressed; 1 or more.</param>
internal sealed class SuppressedEvents(string text, IEnumerable<KeyValuePair<string, object?>> values, int omitted)
    : IReadOnlyList<KeyValuePair<string, object?>>
{
    private const string Name = "Omitted";

    private readonly KeyValuePair<string, object?>[] _values = [.. values, new(Name, omitted)];

    /// <inheritdoc/>
    public int Count => _values.Length;

    /// <inheritdoc/>
    public KeyValuePair<string, object?> this[int index] => _values[index];

    /// <summary>Appends the number to a text, unless it is 0.</summary>
    public static string Text(string text, int omitted) =>
        omitted == 0 ? text : string.Create(CultureInfo.InvariantCulture, $"{text} ({omitted:N0} similar messages were suppressed)");

    /// <inheritdoc/>
    public IEnumerator<KeyValuePair<string, object?>> GetEnumerator() => _values.AsEnumerable().GetEnumerator();

    /// <inheritdoc/>
    public override string ToString() => Text(text, omitted);

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
