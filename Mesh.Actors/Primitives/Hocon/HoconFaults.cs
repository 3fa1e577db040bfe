using System.Collections.Immutable;

namespace Mesh.Primitives;

/// <summary>The syntax errors of a HOCON text, up to a limit.</summary>
/// <param name="source">The text's name.</param>
/// <param name="cursor">The position in the text.</param>
internal sealed class HoconFaults(string source, HoconCursor cursor)
{
    /// <summary>After this many faults the rest of the text is not read: it is not HOCON, or nobody would read that many errors.</summary>
    internal const int Max = 50;

    private readonly ImmutableArray<string>.Builder _all = ImmutableArray.CreateBuilder<string>();
    private bool _hasStopped;

    /// <summary>A sentence for each, with its line.</summary>
    internal ImmutableArray<string> All => _all.ToImmutable();

    internal void AddIf(bool isFault, int line, string? what)
    {
        if (isFault)
        {
            Add(line, what!);
        }
    }

    internal void Add(int line, string what)
    {
        if (_hasStopped)
        {
            return;
        }

        _all.Add($"{source}, line {line}, {Setting.Printable(what)}.");
        if (_all.Count == Max)
        {
            _all.Add($"{source}, line {line}, is where parsing stopped, because there are too many errors. "
                + "Correct the errors above first.");
            Stop();
        }
    }

    /// <summary>Reads no further.</summary>
    internal void Stop()
    {
        _hasStopped = true;
        cursor.End();
    }
}
