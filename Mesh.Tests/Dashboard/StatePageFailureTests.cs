using System.Net;
using System.Reflection;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Dashboard;

/// <summary>The pages for stored state on nodes without tokens, and when the store or the audit log cannot be used.</summary>
public sealed class StatePageFailureTests
{
    private static readonly string[] Pages = ["state?service=orders", "state/key?service=orders&key=order-001"];

    [Theory]
    [InlineData("auto", HttpStatusCode.OK)]
    [InlineData("on", HttpStatusCode.Forbidden)]
    public async Task WithoutTokensOnlyALocalGatewayShowsStoredData(string anonymous, HttpStatusCode status)
    {
        await using var host = await StoredStateHost.StartAsync($"mesh.gateway.anonymous = {anonymous}");
        await host.ImportAsync(SampleOrders.Items);
        var browser = host.CreateBrowser();

        foreach (var url in Pages)
        {
            var page = await HtmlPage.GetAsync(browser, url);
            Assert.Equal((status, status == HttpStatusCode.OK), (page.Status, page.Text.Contains("Leave at the door", StringComparison.Ordinal)));
        }

        Assert.Equal(status == HttpStatusCode.OK, (await HtmlPage.GetAsync(browser, "./")).FindLink("Browse keys of orders") is not null);
    }

    [Theory]
    [InlineData("state?service=orders")]
    [InlineData("workflows")]
    public async Task StoredData_StandaloneNodeWithoutTokens_IsRefused(string url)
    {
        await using var standalone = await DashboardGateway.StartAsync();

        Assert.Equal(HttpStatusCode.Forbidden, (await HtmlPage.GetAsync(standalone.Browser, url)).Status);
    }

    [Fact]
    public async Task ANodeWithoutAStoreSaysSo()
    {
        await using var host = await StoredStateHost.StartAsync("mesh.state { store = memory, directory = \"\" }");
        await using var standalone = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        using var signedIn = await standalone.SignInAsync(DashboardGateway.Operator);

        await AssertUnavailableAsync(host.CreateBrowser(), "no-store", "node1 has no store");
        await AssertUnavailableAsync(standalone.Browser, "no-store", "node1 has no store");
    }

    [Fact]
    public async Task AnUnreachableStoreIsExplained()
    {
        var isReachable = true;
        await using var host = await StoredStateHost.StartAsync(configure: services => services.AddSingleton<DatabaseDecorator>(
            database => (IStateDatabase)Disconnectable.Wrap(typeof(IStateDatabase), database, () => isReachable)));

        isReachable = false;
        await AssertUnavailableAsync(host.CreateBrowser(), "store-unavailable", "connection refused");
        isReachable = true;
    }

    [Fact]
    public async Task NothingIsReadIfTheAuditLogCannotBeWritten()
    {
        await using var host = await StoredStateHost.StartAsync($"mesh.audit.file = \"{Path.GetTempPath().EscapeForHocon()}\"");

        await AssertUnavailableAsync(host.CreateBrowser(), "not-audited", "cannot be audited");
    }

    [Fact]
    public async Task AnIncompleteIndexIsShownAndRefusesConditions()
    {
        await using var host = await StoredStateHost.StartAsync();
        await host.ImportAsync([SampleOrders.CreateKey("unreadable", new { cents = "many" })]);
        var browser = host.CreateBrowser();

        var refused = await HtmlPage.GetAsync(browser, "state?service=orders&where=cents+>+1");
        var unfiltered = await HtmlPage.GetAsync(browser, "state?service=orders");

        Assert.Equal((HttpStatusCode.ServiceUnavailable, "index-not-ready"), (refused.Status, refused.ErrorCode));
        Assert.Equal(["unreadable"], unfiltered.GetRows("keys"));
        Mentions.All(unfiltered.Text, "cents", "catching up, next key unreadable");
    }

    private static async Task AssertUnavailableAsync(HttpClient browser, string code, string mention)
    {
        foreach (var url in Pages)
        {
            var page = await HtmlPage.GetAsync(browser, url);
            Assert.Equal((HttpStatusCode.ServiceUnavailable, code), (page.Status, page.ErrorCode));
            Mentions.All(page.Error, mention);
        }
    }

    /// <summary>Wraps a database, so that its archive and its index tables can be made unreachable.</summary>
    public class Disconnectable : DispatchProxy
    {
        private object _target = null!;
        private Func<bool> _isReachable = null!;

        internal static object Wrap(Type contract, object target, Func<bool> isReachable)
        {
            var proxy = (Disconnectable)Create(contract, typeof(Disconnectable));
            (proxy._target, proxy._isReachable) = (target, isReachable);
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            if (_target is not IStateDatabase && !_isReachable())
            {
                throw new DatabaseException(DatabaseFault.NotReached, "connection refused");
            }

            var result = targetMethod!.Invoke(_target, BindingFlags.DoNotWrapExceptions, null, args, null);
            return result is IStateArchive or IIndexTables ? Wrap(targetMethod.ReturnType, result, _isReachable) : result;
        }
    }
}
