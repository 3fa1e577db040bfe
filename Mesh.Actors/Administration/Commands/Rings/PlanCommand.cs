using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Mesh.Inspection;
using Mesh.Membership;
using Mesh.Primitives;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh plan</c>: what would move if a node were added, removed or given another weight. Changes nothing.</summary>
internal static class PlanCommand
{
    private static readonly ImmutableArray<string> Actions = ["add", "remove", "weight"];

    public static CommandDefinition Definition { get; } = new(
        "plan",
        "Shows which keys would move if you added, removed or reweighted a node. Changes nothing.",
        [
            ArgumentDefinition.Positional("action", "add, remove or weight") with { Hints = Actions },
            ArgumentDefinition.Positional("node", "the name of the node"),
            ArgumentDefinition.Positional("weight", "the new weight, from 1 to 100 (default 1 for an added node)")
                with { Mandatory = false },
            ArgumentDefinition.Switch("service", "plan only for this service's ring (default: all services)", null, "-s", "--service")
                with { Kind = ValueKinds.Service },
        ],
        Run)
    { Role = PbmRole.Viewer };

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var state = context.Services.GetRequiredService<IMeshState>();
        var change = ChangeOf(context.Arguments);
        var rings = RingsOf(state, change, context.Arguments.Value("service"));
        return rings.SelectMany((alike, index) => OutputsOf(alike, change, isFirst: index == 0)).ToAsyncEnumerable();
    }

    private static RingChange ChangeOf(CommandArguments arguments)
    {
        var (action, node, weight) = (arguments.Required("action"), arguments.Required("node"), arguments.Value("weight"));
        return (action, weight) switch
        {
            _ when !Actions.Contains(action) => throw new CommandFailedException(
                $"ACTION is \"{action}\"; it must be one of {string.Join(", ", Actions)}."),
            _ when !NodeIdentity.IsName(node) => throw new CommandFailedException(
                $"NODE is \"{node}\"; a node name must be 1 to 63 letters, digits, '-', '_' and '.'."),
            ("remove", not null) => throw new CommandFailedException(
                $"WEIGHT is \"{weight}\", but \"remove\" takes no weight."),
            ("weight", null) => throw new CommandFailedException(
                $"WEIGHT is missing. Give the new weight of {node}, from 1 to {RingMember.MaxWeight}."),
            ("remove", null) => new(action, node, null),
            _ => new(action, node, WeightOf(weight ?? "1")),
        };
    }

    private static int WeightOf(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var weight)
        && weight is >= 1 and <= RingMember.MaxWeight
            ? weight
            : throw new CommandFailedException(
                $"WEIGHT is \"{text}\"; it must be a whole number from 1 to {RingMember.MaxWeight}.");

    /// <summary>Returns the rings that the change affects; fails if one of them can't take it.</summary>
    private static IEnumerable<ImmutableArray<ServiceView>> RingsOf(IMeshState state, RingChange change, string? service)
    {
        var all = RingChoice.Of(state, service);
        if (change.Action == "add")
        {
            return all.FirstOrDefault(ring => change.IsOn(ring[0].Ring)) is { IsDefault: false } taken
                ? throw new CommandFailedException(
                    $"{change.Node} is already on the ring of {RingChoice.NamesOf(taken)}. "
                    + "To plan a different weight, run \"mesh plan weight\".")
                : all;
        }

        var its = all.Where(ring => change.IsOn(ring[0].Ring)).ToArray();
        if (its is [])
        {
            var known = all.SelectMany(ring => ring[0].Ring.Members).Select(member => member.Name)
                .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal);
            throw new CommandFailedException(
                $"{change.Node} is not on the ring of {string.Join(", ", all.Select(RingChoice.NamesOf))}. "
                + $"Nodes on the ring: {string.Join(", ", known)}.");
        }

        return change.Weight is null && its.FirstOrDefault(ring => ring[0].Ring.Members.Length == 1) is { IsDefault: false } last
            ? throw new CommandFailedException(
                $"Cannot plan the removal: {change.Node} is the only node that offers {RingChoice.NamesOf(last)}, "
                + "so no node would own the keys.")
            : its;
    }

    private static IEnumerable<Output> OutputsOf(ImmutableArray<ServiceView> alike, RingChange change, bool isFirst)
    {
        var plan = RingPlan.Of(alike[0].Ring, change.AppliedTo(alike[0].Ring));
        PlanDocument[] documents =
            [.. alike.Select(one => PlanDocument.Of(one.Name, change.Action, change.Node, change.Weight, plan))];
        ImmutableArray<OutputPart> text = [.. PlanText.Parts(documents)];
        return documents.Select((document, index) => new Output(
            JsonSerializer.SerializeToNode(document, StateJson.RelaxedEscaping.PlanDocument),
            index > 0 ? [] : isFirst ? text : [Output.LineOf(""), .. text]));
    }

    /// <summary>The planned change.</summary>
    /// <param name="Action">One of <see cref="Actions"/>.</param>
    /// <param name="Node">The node's name.</param>
    /// <param name="Weight">Its weight after the change; null when it is removed.</param>
    private sealed record RingChange(string Action, string Node, int? Weight)
    {
        public bool IsOn(Ring ring) => ring.Members.Any(member => member.Name == Node);

        public IEnumerable<RingMember> AppliedTo(Ring ring) =>
        [
            .. ring.Members.Where(member => member.Name != Node),
            .. Weight is { } weight ? [new RingMember(Node, weight)] : Array.Empty<RingMember>(),
        ];
    }
}
