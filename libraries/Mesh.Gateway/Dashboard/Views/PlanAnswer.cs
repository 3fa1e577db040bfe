using System.Collections.Immutable;
using System.Globalization;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>
/// Which keys would move if a node were added, removed or given another weight; or why that can't be computed. Nothing is changed.
/// </summary>
/// <param name="Fault">What is wrong with the question; null when there is an answer.</param>
/// <param name="Question">The planned change, in words.</param>
/// <param name="Moved">The share of all keys that would get another owner, in words.</param>
/// <param name="Heir">The node that would take over most keys, in words; empty when nothing moves.</param>
/// <param name="Members">Each node's share before and after.</param>
/// <param name="Moves">Which node takes over how much from which, the largest part first.</param>
/// <param name="MoreMoves">Number of moves that are not listed.</param>
/// <param name="Ring">The ring after the change.</param>
public sealed record PlanAnswer(
    string? Fault,
    string Question,
    string Moved,
    string Heir,
    ImmutableArray<PlanRow> Members,
    ImmutableArray<PlanMove> Moves,
    int MoreMoves,
    RingDrawing? Ring)
{
    /// <summary>The possible changes.</summary>
    internal static readonly ImmutableArray<string> Actions = ["remove", "add", "weight"];

    private const int MaxMoves = 12;

    /// <summary>Computes the plan for a ring.</summary>
    /// <param name="service">The service.</param>
    /// <param name="ring">Its ring.</param>
    /// <param name="action">One of <see cref="Actions"/>.</param>
    /// <param name="node">The node to change.</param>
    /// <param name="weightText">Its new weight, as the user typed it; ignored when the node is removed.</param>
    internal static PlanAnswer Of(string service, Ring ring, string action, string node, string? weightText)
    {
        var isOn = ring.Members.Any(member => member.Name == node);
        if (FaultOf(service, ring, action, node, isOn) is { } fault)
        {
            return Refused(fault);
        }

        var weight = 1;
        if (action != "remove" && !TryWeight(weightText, out weight))
        {
            return Refused($"The weight is \"{weightText}\"; it must be a whole number from 1 to {RingMember.MaxWeight}.");
        }

        var rest = ring.Members.Where(member => member.Name != node);
        var plan = RingPlan.Of(ring, action == "remove" ? rest : rest.Append(new(node, weight)));
        return new(
            null,
            action switch
            {
                "remove" => $"Without {node}",
                "add" => $"With {node} at weight {weight}",
                _ => $"With weight {weight} for {node}",
            },
            plan.Moves is [] ? "no keys move" : $"{Figures.Percent(plan.Moved)} of all keys get a new owner",
            plan.HottestHeir is { } heir ? $"{heir.Node} gains the most: {Figures.Percent(heir.Share)} of all keys" : "",
            [.. plan.Members.Select(PlanRow.Of)],
            [.. plan.Moves.Take(MaxMoves).Select(move => new PlanMove(move.From, move.To, Figures.Percent(move.Share)))],
            Math.Max(0, plan.Moves.Length - MaxMoves),
            RingDrawings.OfPlan(service, plan));
    }

    private static string? FaultOf(string service, Ring ring, string action, string node, bool isOn) => action switch
    {
        _ when !Actions.Contains(action) => $"The change is \"{action}\"; it must be one of {string.Join(", ", Actions)}.",
        _ when !NodeIdentity.IsName(node) => $"The node is \"{node}\"; a node name must be 1 to 63 letters, digits, '-', '_' and '.'.",
        "add" when isOn => $"{node} is already on the ring of {service}. Choose \"change a weight\" instead.",
        "remove" or "weight" when !isOn => $"{node} is not on the ring of {service}.",
        "remove" when ring.Members.Length == 1 => $"{node} is the only node that offers {service}. Without it, no node would own the keys.",
        _ => null,
    };

    private static bool TryWeight(string? text, out int weight) =>
        int.TryParse(string.IsNullOrWhiteSpace(text) ? "1" : text.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out weight)
        && weight is >= 1 and <= RingMember.MaxWeight;

    private static PlanAnswer Refused(string fault) => new(fault, "", "", "", [], [], 0, null);
}

/// <summary>A node's share before and after the change.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Before">Its present share; a hyphen if it is not on the ring.</param>
/// <param name="After">Its share after the change.</param>
/// <param name="Change">The difference.</param>
public sealed record PlanRow(string Node, string Before, string After, string Change)
{
    internal static PlanRow Of(PlannedMember member)
    {
        var change = (member.After?.Share ?? 0) - (member.Before?.Share ?? 0);
        return new(
            member.Name,
            member.Before is { } before ? Figures.Percent(before.Share) : "-",
            member.After is { } after ? Figures.Percent(after.Share) : "-",
            $"{(change > 0 ? "+" : "")}{Figures.Percent(change)}");
    }
}

/// <summary>Keys that would move from one node to another.</summary>
/// <param name="From">The present owner.</param>
/// <param name="To">The new owner.</param>
/// <param name="Share">Their share of all keys.</param>
public sealed record PlanMove(string From, string To, string Share);
