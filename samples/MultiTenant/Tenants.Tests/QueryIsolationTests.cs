using System.Buffers.Text;
using System.Net;
using System.Text;
using Mesh;

namespace Tenants.Tests;

/// <summary>No query of one tenant returns or counts the orders of another tenant.</summary>
public sealed class QueryIsolationTests(Api api) : IClassFixture<Api>
{
    [Theory]
    [InlineData("")]
    [InlineData("acme")] // would also match acme-north/
    [InlineData("acme-north/")]
    [InlineData("ACME/")]
    public async Task APrefixOutsideOfTheTenantIsForbidden(string prefix)
    {
        var query = Query(api.CreateMesh(api.CreateToken("acme")), prefix);

        var page = await Assert.ThrowsAsync<MeshException>(() => query.GetPageAsync().AsTask());
        var count = await Assert.ThrowsAsync<MeshException>(() => query.CountAsync().AsTask());

        Assert.Equal((Reason.Forbidden, Reason.Forbidden), (page.Reason, count.Reason));
    }

    [Theory]
    [InlineData("shop", "shop-north")]
    [InlineData("mall", "mall0")] // the first name after all keys of mall/
    [InlineData("b_r", "bar")] // a wildcard in SQL
    [InlineData("st%", "store")]
    public async Task ATenantWithASimilarNameStaysInvisible(string tenant, string other)
    {
        await api.PlaceOrdersAsync(other, 1);
        var all = Query(await api.PlaceOrdersAsync(tenant, 1), $"{tenant}/");

        foreach (var query in new[] { all, all.Where(order => order.Status == OrderStatus.Unpaid), all.OrderBy(order => order.PlacedAt) })
        {
            Assert.Equal([$"{tenant}/ben/1"], await query.Select(order => order.Key).ToListAsync());
            Assert.Equal(1, await query.CountAsync());
        }
    }

    [Fact]
    public async Task TheContinuationTokenOfAnotherTenantIsRefused()
    {
        var token = (await Query(await api.PlaceOrdersAsync("paged", 2), "paged/").GetPageAsync(limit: 1)).ContinuationToken;
        var rival = api.CreateMesh(api.CreateToken("rival"));

        var withItsPrefix = await Assert.ThrowsAsync<MeshException>(() => Query(rival, "paged/").GetPageAsync(1, token).AsTask());
        var withOwnPrefix = await Assert.ThrowsAsync<MeshException>(() => Query(rival, "rival/").GetPageAsync(1, token).AsTask());

        Assert.Equal((Reason.Forbidden, "invalid-query"), (withItsPrefix.Reason, withOwnPrefix.Code));
    }

    [Theory]
    [InlineData("east", "west", false)]
    [InlineData("south", "north", true)]
    public async Task AnEditedContinuationTokenStaysWithinTheTenant(string other, string tenant, bool descending)
    {
        await api.PlaceOrdersAsync(other, 3);
        var query = Query(await api.PlaceOrdersAsync(tenant, 2), $"{tenant}/").OrderByKey(descending);
        var token = Base64Url.DecodeFromChars((await query.GetPageAsync(limit: 1)).ContinuationToken);
        var edited = Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(token).Replace($"{tenant}/", $"{other}/", StringComparison.Ordinal));

        var page = await query.GetPageAsync(limit: 10, Base64Url.EncodeToString(edited));

        Assert.Equal([$"{tenant}/ben/1", $"{tenant}/ben/2"], page.Items.Select(order => order.Key).Order());
    }

    [Theory]
    [InlineData("queries/order", "", HttpStatusCode.Forbidden)]
    [InlineData("queries/order", """{"keyPrefix":"rival/","KeyPrefix":""}""", HttpStatusCode.BadRequest)]
    [InlineData("queries/orders", """{"keyPrefix":"rival/"}""", HttpStatusCode.Forbidden)] // no [AllowHttpQueries]
    [InlineData("services/order/rival%2Fx/$query", "{}", HttpStatusCode.NotFound)] // the call that nodes send to each other
    [InlineData("services/order/rival%2Fx/$http-query", "{}", HttpStatusCode.NotFound)]
    [InlineData("services/order/$query-1", "\u0001\u0006$query{}", HttpStatusCode.NotFound)] // the bytes of that call
    public async Task AHandwrittenRequestCannotAvoidTheFilter(string path, string body, HttpStatusCode status)
    {
        using var http = api.CreateHttpClient(api.CreateToken("rival"));
        using var content = new StringContent(body);

        using var response = await http.PostAsync($"/mesh/v1/{path}", content);

        Assert.Equal(status, response.StatusCode);
    }

    private static MeshQuery<OrderState> Query(IMesh mesh, string prefix) => mesh.Query<IOrder, OrderState>().WithKeyPrefix(prefix);
}
