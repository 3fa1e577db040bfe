using System.Collections.Concurrent;
using System.Globalization;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>The forms that this node's dashboard has issued, and the actions that it runs. Other nodes query both. Thread-safe.</summary>
/// <remarks>
/// The node that has issued a form decides which request may act on it. That needs no store, so a drain works during an outage of the
/// database. A form that the node cannot vouch for, because it has restarted or has forgotten the form, has expired.
/// </remarks>
internal sealed class DashboardActions
{
    public const int MaxSentForms = 10_000;

    private readonly Lock _lock = new();
    private readonly string _incarnation = Guid.NewGuid().ToString("N");
    private readonly SortedList<long, string> _sentForms = [];
    private long _lastIssued;
    private long _lastForgotten;

    /// <summary>Answers the queries for each action, by its ID.</summary>
    public ConcurrentDictionary<string, Func<DashboardActionQuery, DashboardNotice>> Known { get; } = new();

    /// <summary>Returns the node that has created an ID; empty for any other text.</summary>
    public static string GetNode(string id) => id.Split('-', 3) is [_, _, var node] ? node : "";

    /// <summary>Creates the ID of a form or of an action.</summary>
    public string CreateId(string node) => $"{_incarnation}-{Interlocked.Increment(ref _lastIssued)}-{node}";

    /// <summary>Gives a form to the first action that asks for it, and returns the claim of that action.</summary>
    /// <exception cref="CommandFailedException">The form has expired.</exception>
    public DashboardFormClaim Claim(DashboardFormClaim claim)
    {
        lock (_lock)
        {
            if (claim.Form.Split('-', 3) is not [var incarnation, var text, _] || incarnation != _incarnation
                || !long.TryParse(text, CultureInfo.InvariantCulture, out var number) || number <= _lastForgotten
                || number > Interlocked.Read(ref _lastIssued))
            {
                throw new CommandFailedException("the form has expired.");
            }

            _sentForms.TryAdd(number, claim.Action);
            var first = claim with { Action = _sentForms[number] };
            if (_sentForms.Count > MaxSentForms)
            {
                _lastForgotten = _sentForms.GetKeyAtIndex(0);
                _sentForms.RemoveAt(0);
            }

            return first;
        }
    }

    /// <exception cref="CommandFailedException">The action is unknown.</exception>
    public DashboardNotice Answer(DashboardActionQuery query) =>
        Known.TryGetValue(query.Id, out var answer) ? answer(query) : throw new CommandFailedException("the action is unknown.");
}

/// <summary>Names a form, and the action that carries it out.</summary>
internal sealed record DashboardFormClaim(string Form, string Action);

/// <summary>Asks for the progress or the result of an action, and optionally stops the action.</summary>
internal sealed record DashboardActionQuery(string Id, bool Stops);

/// <summary>Tells an operator the progress or the result of an action.</summary>
/// <param name="Text">One sentence.</param>
/// <param name="More">Further sentences.</param>
/// <param name="IsProblem">Whether the operator has to do something more.</param>
internal sealed record DashboardNotice(string Text, string[] More, bool IsProblem = false)
{
    public bool IsActive { get; init; }

    public bool CanBeStopped { get; init; }

    /// <summary>The HTTP status of the page that shows a failure; null unless the action has failed.</summary>
    public int? ErrorStatus { get; init; }

    public string? ErrorCode { get; init; }
}
