using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Tests.Simulation;
using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.Tests.Membership;

/// <summary>The voters change, and there are never two majorities: <c>docs/internals/decisions/0027-voters-that-change.md</c>.</summary>
public sealed class VoterChangeTests(ITestOutputHelper output)
{
    private const int MostTries = 20_000;
    private const int MostLines = 60;

    [Fact]
    public void ThereAreNeverTwoMajoritiesWhateverIsCutKilledOrDelayed()
    {
        var seeds = SeedRange.Later(lastSeed: 200);
        var (changes, fenced) = (0, 0);
        var watch = System.Diagnostics.Stopwatch.StartNew();
        Parallel.ForEach(seeds.All, new ParallelOptions { MaxDegreeOfParallelism = seeds.AtOnce }, seed =>
        {
            var simulation = new VoterChangeSimulation((int)seed);
            if (simulation.Run() is { } broken)
            {
                var log = new List<string>();
                new VoterChangeSimulation((int)seed, log: log.Add).Run();
                Assert.Fail($"seed {seed}: {broken}\n{string.Join('\n', log.TakeLast(MostLines))}");
            }

            Interlocked.Add(ref changes, simulation.Changes);
            Interlocked.Add(ref fenced, simulation.Fenced > 0 ? 1 : 0);
        });

        output.WriteLine($"{seeds}: {changes} lists were agreed on; in {fenced} runs keys were taken from a node that still ran; {watch.Elapsed.TotalSeconds:0.0} s");
        Assert.True(changes > 0 && fenced > 0);
    }

    [Theory] // with a seed that shows it, to be quick; later ones do, too
    [InlineData(VoterRule.Stored, 793)]
    [InlineData(VoterRule.AcceptedFirst, 15)]
    [InlineData(VoterRule.SameList, 234)]
    [InlineData(VoterRule.Settled, 70)]
    [InlineData(VoterRule.InheritedFences, 171)]
    internal void EachRuleIsNeeded(VoterRule off, int from)
    {
        var broken = Enumerable.Range(from, MostTries).Select(seed => (seed, Why: new VoterChangeSimulation(seed, off).Run())).FirstOrDefault(run => run.Why is not null);

        output.WriteLine($"seed {broken.seed}: {broken.Why}");
        Assert.NotNull(broken.Why);
    }

    /// <summary>All lists of up to seven voters, up to their names: what any two majorities have in common.</summary>
    [Fact]
    public void ListsThatFollowEachOtherShareAVoterInAnyTwoMajorities()
    {
        var (followed, apart) = (0, 0);
        for (var former = 1; former < 1 << 7; former++)
        {
            for (var next = 1; next < 1 << 7; next++)
            {
                var follows = ListOf(2, next).MayFollow(ListOf(1, former));
                Assert.Equal(System.Numerics.BitOperations.PopCount((uint)(former ^ next)) <= 1, follows);
                followed += follows ? 1 : 0;
                if (HasDisjointMajorities(former, next))
                {
                    Assert.False(follows);
                    apart++;
                }
            }
        }

        Assert.True(followed > 0 && apart > 0);
    }

    [Theory] // voters, add, remove: the lists that follow
    [InlineData(1, "abc", "d", null, "abcd")]
    [InlineData(0, "abc", "d", null, "abcd")]
    [InlineData(0, "ab", "c", null, "ab abc")] // an even list of seeds gets a number first
    [InlineData(1, "ab", "c", null, "abc")]
    [InlineData(1, "abc", "d", "a", "abcd bcd")]
    [InlineData(1, "abcdefg", "h", "a", "bcdefg bcdefgh")]
    [InlineData(1, "abc", null, "c", "ab")]
    [InlineData(1, "abc", "a", "x", "")]
    [InlineData(1, "abc", "c", "c", "")]
    public void AChangeIsMadeInStepsOfOneVoter(long number, string voters, string? add, string? remove, string steps)
    {
        var change = new VoterChange(add is null ? null : List(add)[0], remove is null ? null : List(remove)[0]);
        var (list, made) = (new VoterList(number, List(voters)), new List<string>());
        while (change.NextAfter(list) is { } next)
        {
            Assert.True(next.MayFollow(list));
            made.Add(string.Concat(next.Addresses.Select(voter => voter.Host)));
            list = next;
        }

        Assert.Equal(steps, string.Join(' ', made));
    }

    [Fact]
    public void OfTwoChangesThroughOneNodeAtATimeOnlyOneIsAgreedOn()
    {
        var voters = new VoterList(1, List("abc"));
        var options = TestOptions.Of();
        var node = new SimulatedVoter(options.Node, options.Lease, () => 0, VoterRule.None);
        node.Start();
        VoterProposal[] changes = [.. new[] { "abcd", "abce" }.Select(next => new VoterProposal(new(1, node.Register.NewProposer()), voters.Next(List(next))))];
        var records = voters.Addresses.ToDictionary(voter => voter, _ => VoterRecord.Of(voters));

        Ask(changes[0], isProposal: false);
        Ask(changes[1], isProposal: false);
        var agreed = changes.Count(change => VoterChange.IsAgreed(voters, change.Next, [.. Ask(change, isProposal: true), change.Next.Addresses[^1]]));

        Assert.Equal(1, agreed);

        ImmutableArray<HostPort> Ask(VoterProposal change, bool isProposal) => [.. voters.Addresses.Where(voter =>
        {
            (records[voter], var verdict) = records[voter].Answer(new(voters.Number, change.Ballot, isProposal ? change.Next : null), isSettled: true);
            return verdict == VoterVerdict.Agreed;
        })];
    }

    [Theory]
    [InlineData("ac")]
    [InlineData("abcd")]
    public async Task AChangeThatNeedsLostNodesHoldsUpNoOther(string hopeless)
    {
        var (options, now, answers) = (TestOptions.Of(), 0.0, new Administration.FakeNodeAnswers());
        var nodes = List("ab").Select(address => new SimulatedVoter(
            options.Node with { Hostname = address.Host, Port = address.Port, Seeds = List("abc") }, options.Lease, () => now, VoterRule.None)).ToArray();
        foreach (var node in nodes)
        {
            node.Start();
            answers.Add(node.Address.Host, NodeQueryKinds.Voters, query => node.Register.Answer(query.Question));
        }

        now = 60;
        var (register, view) = (nodes[0].Register, MeshView.Empty with { Members = [Members.Of("a"), Members.Of("b")] });

        var refusal = await new VoterChanger(register, () => view, answers).TryAsync(register.Voters.Next(List(hopeless)), default);

        var next = new VoterChanger(register, () => view, answers);
        var wanted = register.Voters.Next(List("ab"));
        Assert.Null(await next.TryAsync(wanted, default) is null ? null : await next.TryAsync(wanted, default)); // its first ballot may be too low
        Assert.Equal(wanted, register.Voters);
        Mentions.All(refusal, "c:4053 does not answer", "lost voter first");
    }

    [Fact]
    public void WhatAVoterHasStoredIsThereAfterARestart()
    {
        var directory = Directory.CreateTempSubdirectory("mesh-voters");
        try
        {
            var place = Path.Combine(directory.FullName, "a", "b");
            var record = new VoterRecord(new(3, List("abc")), new(7, "a#1"), new(new(7, "a#1"), new(4, List("ab"))));
            Assert.Null(new VoterFile(place).Read());
            Assert.Null(new VoterFile(place).Write(record));

            Assert.Equal(record, new VoterFile(place).Read());

            File.WriteAllText(Path.Combine(place, VoterFile.Name), """{ "voters": { "number": 3, "addresses": ["a"] } }""");
            Assert.Contains("voters.json is damaged", Assert.Throws<InvalidDataException>(() => new VoterFile(place).Read()).Message, StringComparison.Ordinal);
            Assert.Contains("mesh.node.directory", new VoterFile(null).Write(record), StringComparison.Ordinal);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    [Theory] // who is up on this side, and who joins or leaves
    [InlineData("ab", "", "", true)]
    [InlineData("a", "", "", false)]
    [InlineData("ax", "", "", false)] // x has no vote
    [InlineData("a", "b", "", false)]
    [InlineData("a", "", "b", true)]
    public void TheSideWithAMajorityOfTheVotersStays(string up, string joining, string leaving, bool stays)
    {
        (Akka.Actor.Address, Akka.Cluster.MemberStatus, bool) Member(char name, Akka.Cluster.MemberStatus status, bool isHere = true) =>
            (new("akka.tcp", "mesh", $"{name}", 4053), status, isHere);

        Assert.Equal(stays, VoterMajorityLease.HasMajority(new(1, List("abc")),
        [
            .. up.Select(name => Member(name, Akka.Cluster.MemberStatus.Up)),
            .. joining.Select(name => Member(name, Akka.Cluster.MemberStatus.Joining)),
            .. leaving.Select(name => Member(name, Akka.Cluster.MemberStatus.Leaving)),
            Member('c', Akka.Cluster.MemberStatus.Up, isHere: false),
        ]));
    }

    [Theory] // who started as a voter of the first three, and who leads
    [InlineData("abc", 'a', null)]
    [InlineData("ac", 'c', null)]
    [InlineData("c", 'c', "d")]
    [InlineData("c", 'd', null)] // another node raises it
    [InlineData("c", 'c', "c", "c")] // the leader waits for two of three, and there is one voter
    public void AnAlarmNamesWhoMustRestartSoThatNodesCanJoin(string started, char leader, string? late, string now = "cd")
    {
        var voters = Quorum.Of(Support.TestOptions.Of("mesh.node { hostname = c, seeds = \"a:4053,b:4053,c:4053\" }").Node);
        voters.Use(new(1, List(now)), () => TimeSpan.Zero);
        MeshMember[] members =
        [
            .. started.Union("cd").Select(name => LeaseGrantorTests.Member(new($"{name}", 1), Akka.Cluster.MemberStatus.Up) with
            {
                Roles = started.Contains(name) ? [NodeRoles.Voter] : [],
                Voter = now.Contains(name),
            }),
        ];
        var view = LeaseGrantorTests.View(null, members) with
        {
            Self = members.Single(member => member.Name == "c"),
            Leader = members.Single(member => member.Name[0] == leader).Address,
        };

        Assert.Equal(late, JoinBlock.Judge(view, voters)?.Nodes.Single());
    }

    [Fact]
    public void Objection_AVoterCannotStoreTheChange_NamesThatVoter()
    {
        NodeAnswer<VoterAnswer> Answer(string name, string? fault = null) =>
            new(name, new(VoterVerdict.Refused, new(0, List("abc")), Ballot.None, null, [], fault), null);

        var silent = new NodeAnswer<VoterAnswer>("x", null, "no answer");

        Assert.Null(VotersCommand.ObjectionOf([Answer("a"), Answer("b", "it has none."), silent], ["a"]));
        Mentions.All(
            VotersCommand.ObjectionOf([Answer("a"), Answer("b", "it has none.")], ["a", "b"]), "store the change", "\nb: it has none.");
    }

    private static bool HasDisjointMajorities(int one, int other)
    {
        // The voters that only one list has can all be on its side; those in common are shared out.
        var common = System.Numerics.BitOperations.PopCount((uint)(one & other));
        var (own, others) = (System.Numerics.BitOperations.PopCount((uint)one), System.Numerics.BitOperations.PopCount((uint)other));
        return Math.Max(0, Voters.Majority(own) - (own - common)) + Math.Max(0, Voters.Majority(others) - (others - common)) <= common;
    }

    private static VoterList ListOf(long number, int voters) =>
        new(number, [.. Enumerable.Range(0, 7).Where(voter => (voters >> voter & 1) != 0).Select(voter => new HostPort($"n{voter}", 4053))]);

    private static ImmutableArray<HostPort> List(string names) => [.. names.Select(name => new HostPort($"{name}", 4053))];
}
