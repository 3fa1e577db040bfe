using Mesh.Inspection;
using Mesh.Pbm.Completing;
using Mesh.Pbm.Editing;
using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Administration;

/// <summary>What can complete the command line, and how shells ask for it.</summary>
public sealed class CompletionTests
{
    private static readonly PaletteDescription Actor = new("actor", "x",
    [
        new("hierarchy", "x", [ArgumentDefinition.Switch("depth", "x", "4", "-d", "--depth") with { Hints = ["1", "9"] }]),
        new("explain", "x",
        [
            ArgumentDefinition.Positional("service", "x") with { Kind = ValueKinds.Service },
            ArgumentDefinition.Positional("key", "x"),
            ArgumentDefinition.Switch("depth", "x", "4", "-d"),
        ]),
        new("call", "x",
        [
            ArgumentDefinition.Positional("service", "x") with { Kind = ValueKinds.Service },
            ArgumentDefinition.Positional("key", "x"),
            ArgumentDefinition.Positional("method", "x") with { Kind = ValueKinds.Method },
            ArgumentDefinition.Switch("depth", "x", "4", "-d"),
        ]),
    ]);

    [Theory]
    [InlineData("", "", "actor help")]
    [InlineData("help", "", "actor")]
    [InlineData("actor", "", "hierarchy explain call")]
    [InlineData("help actor", "", "hierarchy explain call")]
    [InlineData("help actor explain", "", "")]
    [InlineData("none", "", "")]
    [InlineData("actor none", "", "")]
    [InlineData("actor hierarchy", "", "-d --depth")]
    [InlineData("actor hierarchy -d", "", "1 9")]
    [InlineData("actor hierarchy -d 1", "", "")]
    [InlineData("--timeout 3 --json actor", "", "hierarchy explain call")]
    [InlineData("actor --timeout", "", "")]
    [InlineData("actor --certificate a.pem --token-file", "", "")]
    [InlineData("--token-file a.token --certificate a.pem actor", "", "hierarchy explain call")]
    [InlineData("actor explain", "-", "-d --certificate --help --json --timeout --token-file --version -h")]
    public void EachPlaceHasItsWords(string before, string word, string words) =>
        Assert.Equal(words, string.Join(' ', At(before, word).Words));

    [Theory]
    [InlineData("actor explain", "service")]
    [InlineData("actor explain -d 1", "service")]
    [InlineData("actor explain sessions", "key")]
    [InlineData("actor explain -d", "depth")]
    [InlineData("actor explain sessions k", null)]
    public void AValueBelongsToItsArgument(string before, string? argument) =>
        Assert.Equal(argument, At(before, "").Argument?.Name);

    [Theory]
    [InlineData("actor call", null)]
    [InlineData("actor call cart anna", "cart")]
    [InlineData("actor call -d 1 cart anna", "cart")]
    [InlineData("actor call cart -d 1 anna", "cart")]
    public void AMethodBelongsToTheServiceBeforeIt(string before, string? service) => Assert.Equal(service, At(before, "").Service);

    [Fact]
    public async Task TheClientAnswersAShell()
    {
        await using var node = await InspectionNode.StartAsync();

        Assert.Equal(new(0, "leader\nleave\n", ""), await CompleteAsync($"{node.Address} cluster le"));
        Assert.Equal(new(0, "sessions\n", ""), await CompleteAsync($"{node.Address} mesh explain s"));
        Assert.Equal(new(0, "", ""), await CompleteAsync($"{node.Address} none x"));
        Assert.Equal(new(0, "bash\n", ""), await CompleteAsync("completion b"));

        // The clock does not move, because after a second without an answer nothing is offered.
        static Task<ClientRun> CompleteAsync(string line) => ClientRun.Of(["complete", "--", .. line.Split(' ')], new FakeTimeProvider());
    }

    [Fact]
    public async Task WithoutANodeAShellHearsNothing() =>
        Assert.Equal(new(0, "", ""), await ClientRun.Of("complete -- 127.0.0.1:1 cluster le"));

    [Fact]
    public async Task AnotherShellIsAUsageError() =>
        (await ClientRun.Of("completion fish")).AssertFailed(2, "\"fish\"", "bash or zsh", "source <(pbm completion bash)");

    [Fact]
    public async Task HistoryIsTheOwnersAloneBoundedAndSharedByRuns()
    {
        var directory = Directory.CreateTempSubdirectory("pbm-").FullName;
        try
        {
            var path = Path.Combine(directory, "pbm", "history");
            await Task.WhenAll(Enumerable.Range(0, 4).Select(async run =>
            {
                for (var i = 0; i < 20; i++)
                {
                    await new HistoryFile(path).AddAsync($"{run} {i}");
                }
            }));
            Assert.Equal(80, (await new HistoryFile(path).ReadAsync()).Distinct().Count());
            Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(path) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));

            await File.WriteAllLinesAsync(path, Enumerable.Range(0, 2_000).Select(i => $"{i}"));
            await new HistoryFile(path).AddAsync("last");
            var kept = await File.ReadAllLinesAsync(path);
            Assert.Equal((HistoryFile.MaxLines, "1001", "last"), (kept.Length, kept[0], kept[^1]));
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private static CompletionSet At(string before, string word) =>
        CompletionSet.At([Actor], before.Split(' ', StringSplitOptions.RemoveEmptyEntries), word, ClientWords.Help);
}
