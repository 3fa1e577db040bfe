using Mesh.Administration;

namespace Mesh.Node.Startup;

/// <summary>Chooses the log events that a terminal shows when several nodes share it. Thread-safe.</summary>
/// <remarks>Only the console uses this filter. The log that a node keeps for pbm, and the log that it exports, stay complete.</remarks>
internal sealed class TerminalLog
{
    private const string RuntimeCategory = "Mesh";
    private const int MemberChanged = 1200;
    private const int MemberRemoved = 1202;
    private const int MemberReachable = 1204;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Node, string Message), int> _reported = [];
    private readonly Dictionary<string, int> _shown = [];
    private volatile bool _showsAll;

    /// <summary>Ends the filtering, because a reloaded configuration sets a log level.</summary>
    internal void ShowAll() => _showsAll = true;

    /// <summary>Decides whether the terminal shows an event that a node has logged.</summary>
    internal bool ShouldShow(string node, LogLevel level, string category, EventId id, string message)
    {
        if (_showsAll || level >= LogLevel.Warning || category == Audit.Category)
        {
            return true;
        }

        var isMembership = category == RuntimeCategory && id.Id is MemberChanged or MemberRemoved or MemberReachable;
        return isMembership && IsFirstReport(node, message);
    }

    /// <summary>Each node reports each change. Counting the reports tells a change that happens again from a copy of an earlier change.</summary>
    private bool IsFirstReport(string node, string message)
    {
        lock (_gate)
        {
            var count = _reported.GetValueOrDefault((node, message)) + 1;
            _reported[(node, message)] = count;
            if (count <= _shown.GetValueOrDefault(message))
            {
                return false;
            }

            _shown[message] = count;
            return true;
        }
    }
}
