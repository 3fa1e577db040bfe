using System.Net;
using System.Text;
using System.Text.Json;
using Mesh.Gateway.Http;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Rewrite;

namespace Mesh.Tests.Gateway;

/// <summary>What each path means, on a real server and on the one in memory that <c>WebApplicationFactory</c> uses.</summary>
public sealed class PathKeyTests
{
    /// <summary>A path below <c>/v1/services</c>, and the key and method it means; or the status that it gets.</summary>
    public static TheoryData<string, string?, string?, int> Paths => new()
    {
        { "echo/a", "a", null, 200 },
        { "echo/a/", "a", null, 200 },
        { "echo/a//", null, null, 404 },
        { "echo//a", null, null, 404 },
        { "echo", null, null, 200 },
        { "echo/", null, null, 400 },
        { "echo/.", null, null, 400 },
        { "echo/%2E", null, null, 400 },
        { "echo/x/../a", "a", null, 200 },
        { "echo/a/%2E", "a", null, 200 },
        { "echo/a%2Fb", "a/b", null, 200 },
        { "echo/a%2fb", "a/b", null, 200 },
        { "echo/a%2F", "a/", null, 200 },
        { "echo/%2E%2E%2Fa", "../a", null, 200 },
        { "echo/a%5Cb", @"a\b", null, 200 },
        { "echo/a%3Fb?c=/d", "a?b", null, 200 },
        { "echo/50%25", "50%", null, 200 },
        { "echo/a%20", "a ", null, 200 },
        { "echo/%C3%A9+%20/", "é+ ", null, 200 },
        { "visits/anna/add", "anna", "add", 200 },
        { "visits/anna/add/", "anna", "add", 200 },
        { "visits/anna/add//", null, null, 404 },
        { "visits/anna%2Fx/add", "anna/x", "add", 200 },
        { "visits//add", null, null, 404 },
    };

    [Theory]
    [MemberData(nameof(Paths))]
    public async Task APathMeansTheSameOnEachServer(string path, string? key, string? method, int status)
    {
        foreach (var inMemory in new[] { false, true })
        {
            await using var host = await GatewayHost.StartAsync(inMemory: inMemory);

            using var response = await host.PostRawAsync($"/v1/services/{path}");

            Assert.Equal((inMemory, status), (inMemory, (int)response.StatusCode));
            Assert.Equal(status == 200, host.Sent.TryDequeue(out var sent));
            Assert.Equal(key, sent?.Key);
            Assert.Equal(method, sent is not null && TypedCall.TryRead(sent.Payload, out var name, out _, out _) ? Encoding.UTF8.GetString(name) : null);
        }
    }

    [Theory]
    [InlineData("a%252Fb", "a%2Fb")] // on a server in memory it is a/b: that has only the decoded path
    [InlineData("%25zz", "%zz")]
    [InlineData("%25ff", "%ff")]
    [InlineData("%2541", "%41")]
    [InlineData("%zz", null)]
    [InlineData("%ff", null)]
    [InlineData("%00", null)]
    [InlineData("a%25%2F/../a%252F", "a%2F")]
    public async Task APercentSignMeansWhatTheCallerWrote(string segment, string? key)
    {
        await using var host = await GatewayHost.StartAsync();

        using var response = await host.PostRawAsync($"/v1/services/echo/{segment}");

        Assert.Equal(key is null ? HttpStatusCode.BadRequest : HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(key, host.Sent.SingleOrDefault()?.Key);
    }

    [Theory]
    [InlineData("a%2Fb", "a/b")]
    [InlineData("a%252Fb", "a%2Fb")]
    [InlineData("a%2F..%2Fb/", "a/../b")]
    public async Task ATargetInAbsoluteFormMeansTheSame(string segment, string key)
    {
        await using var host = await GatewayHost.StartAsync();

        await host.ExchangeAsync(
            $"POST {host.Address}v1/services/echo/{segment} HTTP/1.1\r\nHost: {host.Address.Authority}\r\nContent-Length: 0\r\n\r\n");

        Assert.Equal(key, Assert.Single(host.Sent).Key);
    }

    [Theory]
    [InlineData("/mesh/v1/routes/echo/KEY")]
    [InlineData("/mesh/v1/routes/echo/KEY/")]
    [InlineData("/shop/mesh/v1/routes/echo/KEY")]
    [InlineData("/where/KEY/is")]
    public async Task WhatAnApplicationDoesWithThePathChangesNoKey(string path)
    {
        await using var host = await EmbeddingHost.StartAsync(app =>
        {
            app.UsePathBase("/shop");
            app.UseRewriter(new RewriteOptions().AddRewrite("^where/(.*)/is$", "mesh/v1/routes/echo/$1", skipRemainingRules: true));
            app.UseRouting();
            app.MapMesh();
        });

        foreach (var key in new[] { "a", "a/b", "a%2Fb", "50%", "é" })
        {
            var (status, body) = await host.GetAsync(path.Replace("KEY", Uri.EscapeDataString(key), StringComparison.Ordinal));

            Assert.Equal((key, HttpStatusCode.OK), (key, status));
            Assert.Equal(key, JsonElement.Parse(body).GetProperty("key").GetString());
        }
    }

    [Theory]
    [InlineData("a%2Fb", "", "a/b")]
    [InlineData("a%2Fb", "/orders?of=a%2Fb", "a/b")]
    [InlineData("a%2Fb", "/orders/50%25", null)]
    [InlineData("a%2Fb", "/a%2Fb/a%252Fb", null)]
    [InlineData("50%", "", "50%")]
    public void WhereTheTargetDoesNotHaveTheKeyAnEscapedSlashIsOneUnlessItMayBeText(string value, string target, string? wanted)
    {
        Assert.Equal(wanted is not null, PathKey.TryDecode(value, target, out var key, out var fault));
        Assert.Equal(wanted, key);
        Assert.Equal(wanted is null, fault?.Detail.Contains("is ambiguous", StringComparison.Ordinal) == true);
    }
}
