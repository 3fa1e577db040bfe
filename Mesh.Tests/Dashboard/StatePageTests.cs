using System.Net;
using System.Text.Json;
using Mesh.Tests.Support;

namespace Mesh.Tests.Dashboard;

/// <summary>The pages for stored state, on a real node with tokens, whose gateway is under a prefix.</summary>
public sealed class StatePageTests(StatePageTests.Node node) : IClassFixture<StatePageTests.Node>
{
    private const string Orders = "state?service=orders";

    private static readonly string OddKeyUrl = $"state/key?service=orders&key={Uri.EscapeDataString(SampleOrders.OddKey)}";

    [Fact]
    public async Task OnlyOperatorsAreOfferedTheLink()
    {
        // The page has no services if its first snapshot is late.
        await Eventually.Async(
            async () => (await GetAsync("./")).FindLink("Browse keys of orders") == Orders, () => "no link", TimeSpan.FromMinutes(1));

        var home = await HtmlPage.GetAsync(node.Reader, "./");
        Assert.Contains("orders", home.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("href=\"state", home.Html, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Orders)]
    [InlineData("state/key?service=orders&key=order-001")]
    public async Task AReaderIsRefusedAndAudited(string url)
    {
        var page = await HtmlPage.GetAsync(node.Reader, url);

        Assert.Equal((HttpStatusCode.Forbidden, "forbidden"), (page.Status, page.ErrorCode));
        Assert.DoesNotContain("Leave at the door", page.Text, StringComparison.Ordinal);
        Assert.Contains(("reader", $"GET /{url}", "refused"), ReadAudit());
    }

    [Fact]
    public async Task AUserWithoutASessionSignsInAndReturnsToThePage()
    {
        var browser = node.Host.CreateBrowser();
        using var redirect = await browser.GetAsync("state/key?service=orders&key=a%2Fb");
        var to = System.Web.HttpUtility.ParseQueryString(redirect.Headers.Location!.Query)["to"]!;

        Assert.Equal("/mesh/sign-in", redirect.Headers.Location.AbsolutePath);
        Assert.Equal("/mesh/state/key?service=orders&key=a%2Fb", await Node.SignInAsync(browser, DashboardGateway.Operator, to));
    }

    [Fact]
    public async Task ReadsAreAuditedAndNotCached()
    {
        Assert.True((await GetAsync($"{Orders}&prefix=order-07")).IsNoStore);
        Assert.True((await GetAsync("state/key?service=orders&key=order-077")).IsNoStore);
        await GetAsync("state/key?service=orders&key=missing");

        var audit = ReadAudit();
        Assert.Contains(("ops", "state list orders --prefix order-07", "done"), audit);
        Assert.Equal(["begun", "done"], audit.Where(entry => entry.Command == "state show orders order-077").Select(entry => entry.Outcome));
        Assert.Contains(("ops", "state show orders missing", "failed"), audit);
    }

    [Fact]
    public async Task ThePagesOfAQueryContainEachMatchingKeyOnce()
    {
        var first = await GetAsync($"{Orders}&prefix=order-&where=status+%3D+Unpaid+and+cents+>%3D+400&order=cents&direction=descending");
        var second = await GetAsync(first.FindLink("Next page")!);

        Assert.Equal(50, first.GetRows("keys").Length);
        Assert.Equal(
            Enumerable.Range(2, 58).Reverse().Select(half => $"order-{2 * half:000}"), [.. first.GetRows("keys"), .. second.GetRows("keys")]);
        Assert.Null(second.FindLink("Next page"));
        Assert.Equal(first.GetRows("keys"), (await GetAsync(second.FindLink("First page")!)).GetRows("keys"));
        Assert.Equal(["cents", "status"], first.GetRows("indexed members"));
        Assert.Contains("complete", first.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task StoredTextStaysTextAndItsLinksWork()
    {
        var list = await GetAsync($"state?prefix={Uri.EscapeDataString(SampleOrders.OddKey)}");
        var key = await GetAsync(list.FindLink(SampleOrders.OddKey)!);
        var notes = await GetAsync(key.FindLink("notes (2)")!);
        var missing = await GetAsync($"{OddKeyUrl}x");

        Assert.Equal([$"nudge{SampleOrders.Markup}"], key.GetRows("reminders"));
        Assert.Equal(["empty key", SampleOrders.Markup], notes.GetRows("entries"));
        Mentions.All(missing.Error, SampleOrders.OddKey + "x");
        Assert.All([list, key, notes, missing], page => Assert.DoesNotMatch("<img|<script>", page.Html));
    }

    [Fact]
    public async Task AKeyShowsItsStateMessagesRemindersAndCollections()
    {
        Mentions.All(
            (await GetAsync(OddKeyUrl)).Text,
            "\n  \"cents\": 1,\n", "parked", "postponed until 2099-01-02 03:04:05", "later", "nudge", "2099-01-02 03:04:05", "lines (120)");
        Mentions.All((await GetAsync("state/key?service=retired&key=old")).Text, "no state", "waiting", "remind {\"note\":\"soon\"}");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task EntriesArePagedForwardAndBackward(bool isDescending)
    {
        var lines = Enumerable.Range(0, SampleOrders.Count).Select(number => $"line-{number:000}");
        var expected = (isDescending ? lines.Reverse() : lines).Chunk(50).ToArray();
        var page = await GetAsync(OddKeyUrl);
        page = isDescending ? await GetAsync(page.FindLink("Highest keys first")!) : page;

        foreach (var (link, index) in new[] { ("Next page", 1), ("Next page", 2), ("Previous page", 1), ("Previous page", 0) })
        {
            page = await GetAsync(page.FindLink(link)!);
            Assert.Equal(expected[index], page.GetRows("entries"));
            Assert.Equal((index > 0, index < 2), (page.FindLink("Previous page") is not null, page.FindLink("Next page") is not null));
        }
    }

    [Fact]
    public async Task AnEmptyEntryKeyIsAPosition() =>
        Assert.Equal([SampleOrders.Markup], (await GetAsync($"{OddKeyUrl}&collection=notes&after=")).GetRows("entries"));

    [Fact]
    public async Task LargeValuesAreShortened()
    {
        await node.Host.ImportAsync(
        [
            SampleOrders.CreateKey("large", new { note = new string('x', 300_000) }),
            .. Enumerable.Range(0, 60).Select(number => SampleOrders.CreateEntry("large", "blobs", $"{number}", new string('y', 10_000))),
        ]);

        var key = await GetAsync("state/key?service=orders&key=large");
        Assert.InRange(key.Html.Length, 100_000, 150_000);
        Assert.Contains("only the start of the state", key.Text, StringComparison.Ordinal);
        Assert.InRange((await GetAsync($"{Orders}&prefix=large")).Html.Length, 0, 10_000);
    }

    [Theory]
    [InlineData(Orders + "&where=note+%3D+x", 400, "not-indexed", "note")]
    [InlineData(Orders + "&order=note", 400, "not-indexed", "note")]
    [InlineData(Orders + "&where=cents", 400, "invalid-query", "conditions")]
    [InlineData(Orders + "&where=status+%3D+Lost", 400, "invalid-query", "Unpaid")]
    [InlineData(Orders + "&after=nonsense", 400, "invalid-query", "continuation token")]
    [InlineData(Orders + "&prefix=%00", 400, "invalid-query", "prefix")]
    [InlineData("state?service=No%00Name", 400, "invalid-query", "service name")]
    [InlineData("state?service=retired&where=cents+%3D+1", 400, "invalid-query", "retired")]
    [InlineData("state/key", 400, "invalid-query", "key")]
    [InlineData("state/key?service=No+Name&key=k", 400, "invalid-query", "service name")]
    [InlineData("state/key?service=orders&key=%00", 400, "invalid-query", "U+0000")]
    [InlineData("state/key?service=orders&key=nobody", 404, "not-found", "orders/nobody")]
    [InlineData("state/key?service=orders&key=order-001&collection=lines", 404, "not-found", "lines")]
    public async Task BadInputIsExplained(string url, int status, string code, string mention)
    {
        var page = await GetAsync(url);

        Assert.Equal((status, code), ((int)page.Status, page.ErrorCode));
        Mentions.All(page.Error, mention);
    }

    [Fact]
    public async Task AnInvalidPositionInACollectionIsExplained() =>
        Assert.Equal("invalid-query", (await GetAsync($"{OddKeyUrl}&before=%00")).ErrorCode);

    [Fact]
    public async Task ARefusedQueryKeepsItsInput() =>
        Assert.Contains("value=\"note = x\"", (await GetAsync($"{Orders}&where=note+%3D+x")).Html, StringComparison.Ordinal);

    private Task<HtmlPage> GetAsync(string url) => HtmlPage.GetAsync(node.Operator, url);

    private (string? Token, string? Command, string? Outcome)[] ReadAudit() => [.. File.ReadLines(node.Host.AuditFile)
        .Select(line => JsonSerializer.Deserialize<Mesh.Administration.AuditEntry>(line, JsonSerializerOptions.Web)!)
        .Select(entry => (entry.Token, entry.Command, entry.Outcome))];

    /// <summary>The node with the sample data, and two users who have signed in.</summary>
    public sealed class Node : IAsyncLifetime
    {
        internal StoredStateHost Host { get; private set; } = null!;

        internal HttpClient Operator { get; private set; } = null!;

        internal HttpClient Reader { get; private set; } = null!;

        public async Task InitializeAsync()
        {
            Host = await StoredStateHost.StartAsync(DashboardGateway.Tokens);
            await Host.ImportAsync(SampleOrders.Items);
            (Operator, Reader) = (Host.CreateBrowser(), Host.CreateBrowser());
            await SignInAsync(Operator, DashboardGateway.Operator);
            await SignInAsync(Reader, DashboardGateway.Reader);
        }

        public async Task DisposeAsync() => await Host.DisposeAsync();

        /// <summary>Returns the address to which the user is sent.</summary>
        internal static async Task<string> SignInAsync(HttpClient browser, string token, string to = "")
        {
            using var form = new FormUrlEncodedContent(new Dictionary<string, string>
            {
                ["__RequestVerificationToken"] = DashboardGateway.TokenIn(await browser.GetStringAsync("sign-in")),
                ["token"] = token,
                ["to"] = to,
            });
            using var response = await browser.PostAsync("sign-in", form);
            return response.Headers.Location!.OriginalString;
        }
    }
}
