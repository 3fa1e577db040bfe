using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Mesh.Telemetry;

namespace Mesh.Node.Cli;

/// <summary>
/// Drops what the inner writer can't write, for example when the disk is full: a node does not end because of a line in its log.
/// Counts the dropped lines, and reports them when writing works again. Redacts secrets in whole strings, such as faults of the
/// configuration, as the log does. Not thread-safe by itself: the console locks.
/// </summary>
internal sealed class LossyWriter(TextWriter inner) : TextWriter(CultureInfo.InvariantCulture)
{
    private string _why = string.Empty;

    /// <summary>Dropped lines that have not been reported yet.</summary>
    internal long Dropped { get; private set; }

    /// <inheritdoc/>
    public override Encoding Encoding => inner.Encoding;

    /// <inheritdoc/>
    public override void Write(char value) => Write([value]);

    /// <inheritdoc/>
    public override void Write(string? value) => Write((value is null ? null : Redaction.Of(value)).AsSpan());

    /// <inheritdoc/>
    public override void Write(char[] buffer, int index, int count) => Write(buffer.AsSpan(index, count));

    /// <inheritdoc/>
    public override void WriteLine(string? value) => Write($"{value}{NewLine}");

    /// <inheritdoc/>
    public override void Write(ReadOnlySpan<char> buffer)
    {
        try
        {
            ReportDropped(isJson: buffer is ['{', ..]);
            inner.Write(buffer);
        }
        catch (Exception fault) when (IsWriteFault(fault))
        {
            Dropped += buffer.Count('\n');
            _why = fault.Message;
        }
    }

    /// <inheritdoc/>
    public override void Flush()
    {
        try
        {
            inner.Flush();
        }
        catch (Exception fault) when (IsWriteFault(fault))
        {
            _why = fault.Message;
        }
    }

    private void ReportDropped(bool isJson)
    {
        if (Dropped > 0)
        {
            var message = $"Output lost: {Dropped} {(Dropped == 1 ? "line" : "lines")} could not be written: {_why}";
            inner.WriteLine(isJson ? NewLine + JsonOf(message) : message); // the last line may be torn
            Dropped = 0;
        }
    }

    private static string JsonOf(string message) =>
        new JsonObject { ["time"] = UtcText.Iso(TimeProvider.System.GetUtcNow()), ["level"] = "warn", ["source"] = "Mesh.Node", ["message"] = message }
            .ToJsonString();

    private static bool IsWriteFault(Exception fault) =>
        fault is IOException or UnauthorizedAccessException or ObjectDisposedException;
}
