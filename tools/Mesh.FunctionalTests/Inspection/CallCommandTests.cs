using System.Text.Json.Nodes;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Inspection;

/// <summary><c>pbm mesh call</c> against real nodes: the one that offers the service, and one that does not.</summary>
public sealed class CallCommandTests(CallNodes nodes) : IClassFixture<CallNodes>
{
    private readonly string _key = $"key-{Guid.NewGuid()}";

    [Fact]
    public async Task AResultIsJsonWhicheverNodeIsAsked()
    {
        foreach (var node in nodes.Addresses)
        {
            Assert.Equal(new(0, "null\n", ""), await CallAsync(node, "show"));
            Assert.Equal(new(0, "null\n", ""), await CallAsync(node, "show", "--json"));
            Assert.Equal(new(0, "{\"lines\":[\"2 thé\"]}\n", ""), await CallAsync(node, "add", """{"sku":"thé","count":2}"""));
            Assert.Equal(new(0, "{\"lines\":[\"2 th\\u00E9\"]}\n", ""), await CallAsync(node, "show", "--json"));
            Assert.Equal(new(0, "", ""), await CallAsync(node, "CLEAR", "{}", "--deadline", "25"));
        }
    }

    [Fact]
    public async Task ALongResultIsWhole()
    {
        var sku = string.Concat(Enumerable.Repeat("🍵é", 10_000));
        using var file = new TemporaryFile($$"""{"sku":"{{sku}}"}""");

        foreach (var node in nodes.Addresses)
        {
            var run = await CallAsync(node, "add", $"@{file.Path}");
            Assert.Equal((0, ""), (run.ExitCode, run.Error));
            Assert.Equal($"1 {sku}", JsonNode.Parse(Assert.Single(run.Lines))!["lines"]![0]!.GetValue<string>());
            await CallAsync(node, "clear");
        }
    }

    [Fact]
    public async Task ArgumentsComeFromTheStandardInput() => Assert.Equal(
        new(0, "{\"lines\":[\"1 tea\"]}\n", ""),
        await ClientRun.Of([nodes.Addresses.First(), "mesh", "call", "basket", _key, "add", "-"], input: "{\n  \"sku\": \"tea\"\n}\n"));

    [Theory]
    [InlineData("add", """{"sku":"tea","count":0}""", "bad-count: The count is 0; 1 or more is wanted.")]
    [InlineData("add", """{"sku":"tea","count":"two"}""", "bad-arguments: count can't be read; a value of type Int32 is wanted. The JSON value could not be converted to System.Int32.")]
    [InlineData("add", "{}", "bad-arguments: sku is missing; add takes sku (String), count (Int32).")]
    [InlineData("add", "[1]", "bad-arguments: the arguments are no JSON object; add takes sku (String), count (Int32).")]
    [InlineData("add", """{"sku":"tea","cuont":2}""", "add has no argument \"cuont\"; it takes sku, count.")]
    [InlineData("add", """{"sku":"tea","Sku":"cup"}""", "The argument \"Sku\" is given twice; once is wanted.")]
    [InlineData("clear", """{"all":true}""", "clear has no argument \"all\"; it takes none.")]
    [InlineData("add", "{\"sku\":\"thé\",\n \"é\":x}", "The arguments are no JSON, at line 2, column 6: 'x' is an invalid start of a value.")]
    [InlineData("add", "{sku:tea}", "The arguments are no JSON, at line 1, column 2: 's' is an invalid start of a property name. Expected a '\"'. If its quotes are missing, put all of it between ' and '.")]
    [InlineData("remove", "{}", "unknown-method: there is no method 'remove' here. Another node may have a newer version of the service. The methods of 'basket': add, clear, show, watch.")]
    public async Task EachMistakeHasAnAnswer(string method, string arguments, string error)
    {
        foreach (var node in nodes.Addresses)
        {
            Assert.Equal(new(1, "", $"pbm: {error}\n"), await CallAsync(node, method, arguments));
        }
    }

    [Theory]
    [InlineData("bascet anna show", 1, "No member offers the service \"bascet\"; there are: basket, echo.")]
    [InlineData("echo anna show", 1, "\"echo\" takes bytes, and has no methods: \"pbm mesh route echo KEY PAYLOAD\" sends a text, and HTTP anything (POST /v1/services/echo/KEY).")]
    [InlineData("basket anna", 2, "METHOD is missing: the method's name")]
    [InlineData("basket anna add @none.json", 2, "Cannot read the file \"none.json\": Could not find file")]
    [InlineData("basket anna show --deadline 0", 1, "--deadline is \"0\"; seconds above 0 and up to 86,400 are wanted.")]
    public async Task SoHasWhatCantBeCalled(string line, int exitCode, string error)
    {
        var run = await ClientRun.Of($"{nodes.Addresses.Last()} mesh call {line}");

        Assert.Equal((exitCode, ""), (run.ExitCode, run.Output));
        Assert.StartsWith($"pbm: {error}", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task AStreamHasALineForEachItem()
    {
        foreach (var node in nodes.Addresses)
        {
            var run = await CallAsync(node, "watch", """{"count":2500}""");
            Assert.Equal((0, ""), (run.ExitCode, run.Error));
            Assert.Equal(Enumerable.Range(1, 2_500).Select(i => $"{{\"lines\":[\"{i}\"]}}"), run.Lines);
        }
    }

    [Fact]
    public async Task AStreamGoesOnUntilItIsInterrupted()
    {
        using var output = new ReadAlong();
        using var interrupt = new CancellationTokenSource();
        var run = ClientRun.Of($"{nodes.Addresses.Last()} mesh call basket {_key} watch {{\"count\":0}}", output, interrupt.Token);
        const string Items = "{\"lines\":[\"1\"]}\n{\"lines\":[\"2\"]}\n";
        await Eventually.Async(() => output.ToString() == Items, output.ToString, Patience);
        Assert.False(run.IsCompleted);

        await interrupt.CancelAsync();

        Assert.Equal(new(130, Items, ""), await run);
    }

    [Fact]
    public async Task TheMethodsOfAServiceCompleteTheLine()
    {
        foreach (var node in nodes.Addresses)
        {
            Assert.Equal(new(0, "add\nclear\nshow\nwatch\n", ""), await ClientRun.Of(["complete", "--", node, "mesh", "call", "basket", _key, ""]));
            Assert.Equal(new(0, "show\n", ""), await ClientRun.Of($"complete -- {node} mesh call basket {_key} s"));
            Assert.Equal(new(0, "", ""), await ClientRun.Of($"complete -- {node} mesh call echo {_key} s"));
            Assert.Equal(new(0, "basket\n", ""), await ClientRun.Of($"complete -- {node} mesh call b"));
        }
    }

    private Task<ClientRun> CallAsync(string node, string method, params string[] more) =>
        ClientRun.Of([node, "mesh", "call", "basket", _key, method, .. more]);
}
