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
        "Lists the voters (the nodes that form the quorum), or adds, removes or replaces a voter while the cluster runs.",
        [
            ArgumentDefinition.Positional("change", "add NODE, remove NODE, replace NODE OTHER, or recover; omit it to list the voters")
                with { Mandatory = false, Hints = [Add, Remove, Replace, Recover] },
            ArgumentDefinition.Positional("node", "the name of a node, or its address as host:port") with
            {
                Mandatory = false, AllowMultiple = true, Kind = ValueKinds.Node,
            },
            ArgumentDefinition.FlagOf("yes", "confirm \"recover\"; without this flag, the command only explains the risk", "-y", "--yes"),
        ],
        Run)
    { Streams = true };

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var node = context.Services.GetRequiredService<ManagedNode>();
        if (node.Directory is not null)
        {
            throw new CommandFailedException(
                "This cluster runs in replica mode, which has no voters and needs no quorum. To list its nodes, run: pbm cluster replicas");
        }

        var (change, nodes) = (context.Arguments.Value("change"), context.Arguments.Values("node"));
        return (change, nodes) switch
        {
            (null, []) => Show(node),
            (Add, [var added]) => ChangeAsync(context, node, new(MemberOf(node, added), null)),
            (Remove, [var removed]) => ChangeAsync(context, node, new(null, VoterOf(node, removed))),
            (Replace, [var former, var other]) => ChangeAsync(context, node, new(MemberOf(node, other), VoterOf(node, former))),
            (Recover, []) => RecoverAsync(node, context.Arguments.Has("yes")),
            (Add or Remove, _) => throw new CommandFailedException($"\"{change}\" requires exactly one NODE, but got {nodes.Length}."),
            (Replace, _) => throw new CommandFailedException(
                $"\"{Replace}\" requires two nodes, the current voter and its replacement, but got {nodes.Length}."),
            (Recover, _) => throw new CommandFailedException(
                $"\"{Recover}\" takes no node. It makes the node that pbm is connected to the only voter."),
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
                throw new CommandFailedException($"Cannot remove {change.Remove}, because it is the only voter. Add another voter first.");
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
                throw new CommandFailedException(
                    fault ?? "The voters did not change in time. Run \"mesh voters\" to check them, and try again.");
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

    /// <summary>Returns why a change must not be made: a voter could forget it. Null if nothing is against it.</summary>
    /// <param name="answers">Those of all members.</param>
    /// <param name="voters">The names of the present voters and of the one that is to be added.</param>
    internal static string? ObjectionOf(ImmutableArray<NodeAnswer<VoterAnswer>> answers, string[] voters)
    {
        string[] forgetful = [.. answers.Where(one => one.Value?.Fault is not null && voters.Contains(one.Node)).Select(one => $"{one.Node}: {one.Value!.Fault}")];
        return forgetful.Length > 0
            ? $"Cannot change the voters: each voter must be able to store the change, so that it survives a restart.\n{string.Join('\n', forgetful)}"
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
            throw new CommandFailedException(
                $"Recovery is not needed, because a majority of the voters answers. Change the voters with {Add}, {Remove} or {Replace}.");
        }

        var others = leases.Voters.Addresses.Union(begun).Where(voter => voter != leases.Voters.Own);
        if (!isConfirmed)
        {
            throw new CommandFailedException(
                $"Recovery would make {leases.Voters.Own} the only voter, "
                + $"and the cluster would continue without {string.Join(", ", others)}.\n"
                + "If a majority of the old voters still runs, or starts later without reaching this node, "
                + "there will be two clusters (split brain). Both clusters would serve every key, "
                + "and the changes of one cluster would be lost when they reconnect. "
                + "Make sure that the other voters are stopped, and then repeat the command with --yes.");
        }

        if (node.Voters.Recover() is { } fault)
        {
            throw new CommandFailedException(
                $"Recovery failed, because this node cannot store the new voter list: {fault} Alternatively, "
                + "stop all nodes and start them with a new list in mesh.node.seeds.");
        }

        yield return $"{leases.Voters.Own} will be the only voter after its next start. "
            + $"The node now exits with code {ExitCode.Removed}, and must be restarted.";
        yield return "The other nodes find this node if it is one of their voters or seeds. "
            + $"Afterward, add voters with: pbm mesh voters {Add} NODE";
        MemberRemoval.BeginRestart(node, "an operator made this node the only voter.");
    }

    private static HostPort MemberOf(ManagedNode node, string given)
    {
        var members = node.State.View.Members.Where(member => member is { Status: MemberStatus.Up, Reachable: true }).ToArray();
        return Array.Find(members, member => IsMeant(member, given)) is { } found
            ? Voters.AddressOf(found.Address)
            : throw new CommandFailedException(
                $"NODE is {TerminalText.Escape(given)}; it must be a member that is up: "
                + $"{string.Join(", ", members.Select(member => member.Name))}.");
    }

    private static HostPort VoterOf(ManagedNode node, string given)
    {
        var voters = node.Voters.Voters;
        var address = node.State.View.Members.FirstOrDefault(member => IsMeant(member, given)) is { } member ? Voters.AddressOf(member.Address) : null;
        return voters.Addresses.FirstOrDefault(voter => voter == address || HostName.AreSame(voter.ToString(), given))
            ?? throw new CommandFailedException(
                $"NODE is {TerminalText.Escape(given)}; it must be one of the voters: {VotersText.Names(node, voters)}.");
    }

    private static bool IsMeant(MeshMember member, string given) =>
        member.Name == given || HostName.AreSame(Voters.AddressOf(member.Address).ToString(), given);
}
