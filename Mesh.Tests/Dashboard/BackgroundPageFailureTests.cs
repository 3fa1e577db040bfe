using System.Net;
using System.Reflection;
using Mesh.Gateway.Dashboard.Background;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Dashboard;

/// <summary>What the counts cost, and the pages for background work when the store or the audit log cannot be used.</summary>
public sealed class BackgroundPageFailureTests
{
    [Fact]
    public async Task Counts_ForManyPages_AreSharedUntilTheyAreOldOrChanged()
    {
        var (clock, background) = (new FakeTimeProvider(), CountedBackground.Create(() => Task.FromResult(new BackgroundOverview { Summaries = [] })));
        var recent = new RecentWork(() => (IMeshBackground)background, clock);

        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => recent.GetAsync(default))).WaitAsync(Patience);
        clock.Advance(TimeSpan.FromSeconds(9));
        await recent.GetAsync(default).WaitAsync(Patience);
        Assert.Equal(1, background.Calls);

        clock.Advance(TimeSpan.FromSeconds(1));
        await recent.GetAsync(default).WaitAsync(Patience);
        recent.Invalidate();
        await recent.GetAsync(default).WaitAsync(Patience);
        Assert.Equal(3, background.Calls);
    }

    [Fact]
    public async Task Counts_WhenTheStoreHangs_HoldNoPageAndEndWithAnError()
    {
        var (clock, background) = (new FakeTimeProvider(), CountedBackground.Create(() => new TaskCompletionSource<BackgroundOverview>().Task));
        var recent = new RecentWork(() => (IMeshBackground)background, clock);

        var waiting = recent.GetAsync(default);
        await Eventually.Async(() => background.Calls == 1, () => "no count has begun", Patience);
        clock.Advance(TimeSpan.FromSeconds(2));
        Assert.Null(await waiting.WaitAsync(Patience));

        clock.Advance(TimeSpan.FromSeconds(13));
        Assert.Equal(("timeout", 1), ((await recent.GetAsync(default).WaitAsync(Patience))?.Error?.Code, background.Calls));
    }

    [Fact]
    public async Task FirstPage_WhenTheStoreIsDown_StillWorksAndSaysSo()
    {
        var background = CountedBackground.Create(() => throw Mesh.Administration.WorkErrors.CreateUnavailable("connection refused"));
        await using var host = await StoredStateHost.StartAsync(configure: services => services.AddSingleton((IMeshBackground)background));
        var browser = host.CreateBrowser();

        var overview = await HtmlPage.GetAsync(browser, "background");

        Assert.Equal((HttpStatusCode.ServiceUnavailable, "store-unavailable"), (overview.Status, overview.ErrorCode));
        var text = "";
        await Eventually.Async(
            async () => (text = (await HtmlPage.GetAsync(browser, "./")).Text).Contains("Background work cannot be counted.", StringComparison.Ordinal),
            () => text,
            Patience);
        Assert.DoesNotContain("connection refused", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pages_OnANodeWithoutAStore_AreNotOffered()
    {
        await using var gateway = await DashboardGateway.StartAsync();

        Assert.DoesNotContain("ackground work", (await HtmlPage.GetAsync(gateway.Browser, "./")).Text, StringComparison.Ordinal);
        Assert.Equal("no-store", (await HtmlPage.GetAsync(gateway.Browser, "background")).ErrorCode);
    }

    [Fact]
    public async Task Change_WhenTheAuditLogCannotBeWritten_IsNotMade()
    {
        await using var work = await SampleWork.StartAsync($"{DashboardGateway.Tokens}\nmesh.audit.file = \"{Path.GetTempPath().EscapeForHocon()}\"");
        await work.ParkAsync("down", "a");
        var browser = work.Host.CreateBrowser();
        await StatePageTests.Node.SignInAsync(browser, DashboardGateway.Operator);
        using var form = new FormUrlEncodedContent(new Dictionary<string, string>
        {
            ["__RequestVerificationToken"] = DashboardGateway.TokenIn((await HtmlPage.GetAsync(browser, "background")).Html),
            ["do"] = "delete all",
            ["confirmed"] = "yes",
            ["verb"] = "pause",
            ["for"] = "1h",
        });

        using var deletion = await browser.PostAsync("background/action?kind=service&name=send-mail", form);
        using var pause = await browser.PostAsync("background/control?kind=service&name=send-mail", form);

        Assert.Equal((HttpStatusCode.ServiceUnavailable, HttpStatusCode.ServiceUnavailable), (deletion.StatusCode, pause.StatusCode));
        Assert.Single(await work.ListKeysAsync("send-mail", BackgroundState.Failed));
        Assert.Empty(await work.Background.ListPausesAsync());
    }

    /// <summary>An <see cref="IMeshBackground"/> that has only an overview, and counts its calls.</summary>
    public class CountedBackground : DispatchProxy
    {
        private Func<Task<BackgroundOverview>> _getOverview = null!;
        private int _calls;

        internal int Calls => Volatile.Read(ref _calls);

        internal static CountedBackground Create(Func<Task<BackgroundOverview>> getOverview)
        {
            var proxy = (CountedBackground)Create<IMeshBackground, CountedBackground>();
            proxy._getOverview = getOverview;
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            Interlocked.Increment(ref _calls);
            return _getOverview();
        }
    }
}
