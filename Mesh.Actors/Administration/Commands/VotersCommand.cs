using System.Collections.Immutable;
using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Inspection;
using Mesh.Membership;
using Mesh.Primitives;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh voters</c>: shows the voters, and changes them while the cluster runs.</summary>
internal static class VotersCommand
{
    private const string Add = "add";
    private const string Remove = "remove";
    private const string Replace = "replace";
    private const string Recover = "recover";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>How long a change may make no progress: it waits some seconds for leases by the former list to end.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    public static CommandDefinition Definition { get; } = new(
        "voters",
        "The nodes whose majority decides; adds, removes or replaces one while the cluster runs.",
        [
            ArgumentDefinition.Positional("change", "add NODE, remove NODE, replace NODE OTHER, or recover; without it, shows the voters")
                with { Mandatory = false, Hints = [Add, Remove, Replace, Recover] },
            ArgumentDefinition.Positional("node", "a node's name, or its address as host:port") with
            {
                Mandatory = false, AllowMultiple = true, Kind = ValueKinds.Node,
            },
            ArgumentDefinition.FlagOf("yes", "with recover: do it; without this it says what is at risk", "-y", "--yes"),
        ],
        Run)
    { Streams = true };

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var node = context.Services.GetRequiredService<ManagedNode>();
        var (change, nodes) = (context.Arguments.Value("change"), context.Arguments.Values("node"));
        return (change, nodes) switch
        {
            (null, []) => Show(node),
            (Add, [var added]) => ChangeAsync(context, node, new(MemberOf(node, added), null)),
            (Remove, [var removed]) => ChangeAsync(context, node, new(null, VoterOf(node, removed))),
            (Replace, [var former, var other]) => ChangeAsync(context, node, new(MemberOf(node, other), VoterOf(node, former))),
            (Recover, []) => RecoverAsync(node, context.Arguments.Has("yes")),
            (Add or Remove, _) => throw new CommandFailedException($"\"{change}\" wants one NODE; there are {nodes.Length}."),
            (Replace, _) => throw new CommandFailedException($"\"{Replace}\" wants two nodes, the voter and the one that takes its place; there are {nodes.Length}."),
            (Recover, _) => throw new CommandFailedException($"\"{Recover}\" takes no node: it makes the node that pbm is connected to the only voter."),
            _ => throw new CommandFailedException(
                $"CHANGE is \"{TerminalText.Escape(change ?? string.Empty)}\"; it must be {Add}, {Remove}, {Replace} or {Recover}."),
        };
    }

    private static IAsyncEnumerable<Output> Show(ManagedNode node) => new[] { VotersText.Of(node) }.ToAsyncEnumerable();

    private static async IAsyncEnumerable<Output> ChangeAsync(CommandContext context, ManagedNode node, VoterChange change)
    {
        var queries = context.Services.GetRequiredService<INodeQueryClient>();
        var clock = node.Context.Clock;
        await CheckNodesAsync(node, queries, change, context.Cancellation);
        var changer = new VoterChanger(node.Voters, () => node.State.View, queries);
        var triedSince = clock.Monotonic();
        while (change.NextAfter(node.Voters.Voters) is { } next)
        {
            if (next.Addresses.IsEmpty)
            {
                throw new CommandFailedException($"{change.Remove} is the only voter; add another one first.");
            }

            var before = node.Voters.Voters;
            var fault = await changer.TryAsync(next, context.Cancellation);
            if (node.Voters.Voters is var now && now != before)
            {
                triedSince = clock.Monotonic();
                if (!now.Addresses.SequenceEqual(before.Addresses))
                {
                    yield return $"The voters are {VotersText.Names(node, now)}.";
                }
            }
            else if (clock.Monotonic() - triedSince >= MaxWait)
            {
                throw new CommandFailedException(fault ?? "The voters did not change.");
            }
            else
            {
                await Task.Delay(Pause, clock, context.Cancellation);
            }
        }

        yield return VotersText.Of(node);
    }

    private static async Task CheckNodesAsync(ManagedNode node, INodeQueryClient queries, VoterChange change, CancellationToken cancellation)
    {
        var answers = await queries.AskAllAsync(NodeQueryKinds.Voters, new VoterQuery(null), cancellation);
        var voters = node.Voters.Voters.Addresses.Append(change.Add).ToHashSet();
        string[] names = [.. node.State.View.Members.Where(member => voters.Contains(Voters.AddressOf(member.Address))).Select(member => member.Name)];
        if (ObjectionOf(answers, names) is { } objection)
        {
            throw new CommandFailedException(objection);
        }
    }

    /// <summary>Returns why a change must not be made: not all members would follow it, or a voter could forget it. Null if nothing is against it.</summary>
    /// <param name="answers">Those of all members.</param>
    /// <param name="voters">The names of the present voters and of the one that is to be added.</param>
    internal static string? ObjectionOf(ImmutableArray<NodeAnswer<VoterAnswer>> answers, string[] voters)
    {
        string[] old = [.. answers.Where(one => one.IsOfOtherVersion).Select(one => one.Node)];
        string[] forgetful = [.. answers.Where(one => one.Value?.Fault is not null && voters.Contains(one.Node)).Select(one => $"{one.Node}: {one.Value!.Fault}")];
        return old.Length > 0
                ? $"{string.Join(", ", old)} {(old.Length == 1 ? "runs a version" : "run versions")} before 0.8.0, and would go on with the former voters. Upgrade first."
            : forgetful.Length > 0
                ? $"Each voter must remember the change after a restart.\n{string.Join('\n', forgetful)}"
            : null;
    }

    private static async IAsyncEnumerable<Output> RecoverAsync(ManagedNode node, bool isConfirmed)
    {
        await Task.CompletedTask;
        var (leases, now) = (node.Plane.Leases, node.Context.Clock.Monotonic());
        var begun = node.Voters.Answer(null).Accepted?.Next.Addresses ?? [];

        // The only voter always has its lease, also while a change that needs a lost node holds up all others.
        if (leases.Own.Holds(now) && !(leases.Voters.Addresses.SequenceEqual([leases.Voters.Own]) && !begun.IsEmpty))
        {
            throw new CommandFailedException($"A majority of the voters answers. Change them with {Add}, {Remove} or {Replace}.");
        }

        var others = leases.Voters.Addresses.Union(begun).Where(voter => voter != leases.Voters.Own);
        if (!isConfirmed)
        {
            throw new CommandFailedException(
                $"{leases.Voters.Own} would be the only voter, and go on without {string.Join(", ", others)}.\n"
                + "If a majority of them still runs somewhere, or is started where it does not reach this node, there are two clusters: both serve every "
                + "key, and what one of them changes is lost when they meet. Make sure that they are off. --yes does it.");
        }

        if (node.Voters.Recover() is { } fault)
        {
            throw new CommandFailedException(
                $"This node can't store that: {fault} Without that, stop all nodes, and start them with another list in mesh.node.seeds.");
        }

        yield return $"{leases.Voters.Own} is the only voter from its next start on. It ends now with exit code {ExitCode.Removed}, to be started again.";
        yield return $"The other nodes find it if it is one of their voters or seeds. Then add voters: pbm mesh voters {Add} NODE";
        MemberRemoval.BeginRestart(node, "it was made the only voter by an operator.");
    }

    private static HostPort MemberOf(ManagedNode node, string given)
    {
        var members = node.State.View.Members.Where(member => member is { Status: MemberStatus.Up, Reachable: true }).ToArray();
        return Array.Find(members, member => IsMeant(member, given)) is { } found
            ? Voters.AddressOf(found.Address)
            : throw new CommandFailedException(
                $"NODE is {TerminalText.Escape(given)}; a member is wanted that is up: {string.Join(", ", members.Select(member => member.Name))}.");
    }

    private static HostPort VoterOf(ManagedNode node, string given)
    {
        var voters = node.Voters.Voters;
        var address = node.State.View.Members.FirstOrDefault(member => IsMeant(member, given)) is { } member ? Voters.AddressOf(member.Address) : null;
        return voters.Addresses.FirstOrDefault(voter => voter == address || HostName.AreSame(voter.ToString(), given))
            ?? throw new CommandFailedException($"NODE is {TerminalText.Escape(given)}; a voter is wanted: {VotersText.Names(node, voters)}.");
    }

    private static bool IsMeant(MeshMember member, string given) =>
        member.Name == given || HostName.AreSame(Voters.AddressOf(member.Address).ToString(), given);
}
