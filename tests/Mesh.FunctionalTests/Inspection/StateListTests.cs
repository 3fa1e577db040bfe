using Mesh.Tests.Support;
using static Mesh.FunctionalTests.Inspection.TicketNodes;

namespace Mesh.FunctionalTests.Inspection;

/// <summary><c>pbm state list</c> and <c>pbm state indexes</c>.</summary>
public sealed class StateListTests(TicketNodes nodes) : IClassFixture<TicketNodes>
{
    [Theory]
    [InlineData("acme/1 acme/2 acme/3 globex/1")]
    [InlineData("acme/3 acme/2 acme/1", "--prefix", "acme/", "--descending")]
    [InlineData("", "--prefix", "acme%")]
    [InlineData("acme/1 acme/3", "--prefix", "acme/", "--where", "status = Open")]
    [InlineData("acme/3 acme/1", "--where", "status = Open and cents >= 200")]
    [InlineData("acme/1 acme/3", "--where", "cents>100", "--order-by", "$key")]
    [InlineData("acme/1 acme/3 acme/2 globex/1", "--order-by", "cents", "--descending")]
    [InlineData("acme/1", "--where", "owner = \"anna b\"")]
    [InlineData("acme/2", "--where", "owner = 42")]
    [InlineData("acme/3", "--where", "owner = null")]
    [InlineData("acme/2 acme/1 globex/1", "--where", "owner != null")]
    [InlineData("acme/1 globex/1", "--where", "owner ^= an")]
    public async Task ListAndTotalFindTheMatchingKeys(string keys, params string[] options)
    {
        var page = await nodes.GetJsonAsync(["list", "ticket", .. options]);
        var total = await nodes.GetOutputAsync(["list", "ticket", "--total", .. options]);

        Assert.Equal(keys, JoinKeys(page["items"]));
        Assert.Equal($"{page["items"]!.AsArray().Count}\n", total);
    }

    [Fact]
    public async Task ThePrintedOptionContinuesWithTheNextPage()
    {
        string[] command = ["list", "ticket", "--order-by", "cents", "-n", "3"];

        var first = await nodes.GetOutputAsync(command);
        var after = first.TrimEnd().Split(' ')[^1];
        var second = await nodes.GetJsonAsync([.. command, after]);

        Mentions.All(first, "globex/1", "acme/2", "acme/3", "\"cents\":200", "--after=");
        Assert.Equal(("acme/1", null), (JoinKeys(second["items"]), (string?)second["continuationToken"]));
        (await nodes.RunAsync("list", "ticket", after)).AssertFailed(1, "continuation token", "another query");
    }

    [Theory]
    [InlineData("--where", "title = x", "'title'", "[Indexed]", "cents, due, owner, status")]
    [InlineData("--where", "status = Lost", "'status'", "Open, Closed")]
    [InlineData("--where", "status > Open", "enum", "equality")]
    [InlineData("--where", "cents = many", "'cents'", "invalid")]
    [InlineData("--where", "cents ^= 1", "'cents'", "string")]
    [InlineData("--where", "cents = 1 or cents = 2", "MEMBER OPERATOR VALUE")]
    [InlineData("--order-by", "title", "'title'", "[Indexed]")]
    [InlineData("--after", "nonsense", "continuation token")]
    [InlineData("-n", "1001", "1001", "1 to 1000")]
    public async Task AMistakeIsExplained(string option, string value, params string[] parts) =>
        (await nodes.RunAsync("list", "ticket", option, value)).AssertFailed(1, parts);

    [Fact]
    public async Task AServiceThatTheNodeDoesNotOfferCanBeListedButNotFiltered()
    {
        using var file = new TemporaryFile("""{"service":"retired","key":"a","state":{"cents":1}}""");
        await nodes.GetOutputAsync("import", file.Path);

        Assert.Equal("a", JoinKeys((await nodes.GetJsonAsync("list", "retired"))["items"]));
        (await nodes.RunAsync("list", "retired", "--where", "cents = 1")).AssertFailed(1, "'retired'", "no indexes");
        (await nodes.RunAsync("list", "Retired!")).AssertFailed(1, "service name");
        Mentions.All(await nodes.GetOutputAsync("list", "retired", "--prefix", "z"), "No key of retired matches");
    }

    [Theory]
    [InlineData("--descending")]
    [InlineData("--total")]
    public async Task AMistypedServiceIsReported(string option) =>
        (await nodes.RunAsync("list", "tickte", option)).AssertFailed(1, "\"tickte\"", "no member offers", "ticket");

    [Fact]
    public async Task IndexesAreListedWithTheirTypesAndBecomeComplete()
    {
        var listed = "";

        await Eventually.Async(
            async () => (listed = await DescribeIndexesAsync()) == "cents number true, due instant true, owner string true, status enum true",
            () => listed,
            Patience);

        Mentions.All(await nodes.GetOutputAsync("indexes"), "ticket", "cents", "complete");
        Mentions.All(await nodes.GetOutputAsync("indexes", "other"), "no index");

        async Task<string> DescribeIndexesAsync() => string.Join(", ", (await nodes.GetJsonAsync("indexes", "ticket"))["indexes"]!.AsArray()
            .Select(index => $"{index!["member"]} {index["type"]} {index["isComplete"]}").Order(StringComparer.Ordinal));
    }
}
