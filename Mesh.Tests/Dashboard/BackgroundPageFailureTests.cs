using System.Net;
using System.Reflection;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Dashboard;

/// <summary>The pages for background work when the store or the audit log cannot be used.</summary>
public sealed class BackgroundPageFailureTests
{
    [Fact]
    public async Task FirstPage_WhenTheStoreIsDown_StillWorksAndSaysSo()
    {
        var background = OverviewBackground.Create(() => throw Mesh.Administration.WorkErrors.CreateUnavailable("connection refused"));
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
        var token = ("__RequestVerificationToken", DashboardGateway.TokenIn((await HtmlPage.GetAsync(browser, "background")).Html));
        var actions = work.Host.Services.GetRequiredService<Mesh.Administration.DashboardActions>();

        foreach (var form in new[] { "action", "control" })
        {
            var result = await HtmlPage.PostAsync(
                browser,
                $"background/{form}?kind=service&name=send-mail",
                [token, ("form-id", actions.CreateId("node1")), ("do", "delete all"), ("as-of", "2999-01-01"), ("verb", "pause"), ("for", "1h")]);

            Assert.Equal((HttpStatusCode.ServiceUnavailable, "not-audited"), (result.Status, result.ErrorCode));
            Assert.Contains("Nothing was changed", result.Error, StringComparison.Ordinal);
        }

        Assert.Single(await work.ListKeysAsync("send-mail", BackgroundState.Failed));
        Assert.Empty(await work.Background.ListPausesAsync());
    }

    /// <summary>An <see cref="IMeshBackground"/> that has only an overview.</summary>
    public class OverviewBackground : DispatchProxy
    {
        private Func<Task<BackgroundOverview>> _getOverview = null!;

        internal static OverviewBackground Create(Func<Task<BackgroundOverview>> getOverview)
        {
            var proxy = (OverviewBackground)Create<IMeshBackground, OverviewBackground>();
            proxy._getOverview = getOverview;
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => _getOverview();
    }
}
