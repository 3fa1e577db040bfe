using System.Text;
using Mesh.Gateway.Services;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.FSharp.Core;

namespace Mesh.Tests.Gateway;

public sealed class QueryArgumentsTests
{
    [Theory]
    [InlineData("?sku=tea&count=2&hot=true", """{"sku":"tea","count":"2","hot":true}""")] // a number may be a text
    [InlineData("?SKU=%22tea%22", """{"sku":"\"tea\""}""")]
    [InlineData("?sku=tea&max=1&all=true&of=a&of=b", """{"max":"1","all":true,"of":["a","b"],"sku":"tea"}""")] // for a newer version of the service
    [InlineData("?tags=a&tags=b", """{"tags":["a","b"]}""")]
    [InlineData("?hot=perhaps", """{"hot":"perhaps"}""")] // the service says what is wrong with it
    [InlineData("?size=%7B%22x%22:1%7D", """{"size":{"x":1}}""")]
    [InlineData("", "{}")]
    public void AQueryHasTheArgumentsByName(string query, string expected)
    {
        Assert.True(QueryArguments.TryRead(Method, QueryOf(query), out var arguments, out _));
        Assert.Equal(expected, Encoding.UTF8.GetString(arguments.Span));
    }

    [Theory]
    [InlineData("?count=2&hot=true&sku=2", """{"count":2,"hot":true,"sku":"2"}""")] // the serializer reads no numbers from texts there
    [InlineData("?count=two", """{"count":"two"}""")]
    public void OptionsOfFSharpHaveValuesToo(string query, string expected)
    {
        Assert.True(QueryArguments.TryRead(ServiceContract.Of(typeof(IOptional)).Contract!.Methods.Single(), QueryOf(query), out var arguments, out _));
        Assert.Equal(expected, Encoding.UTF8.GetString(arguments.Span));
    }

    [Fact]
    public void AValueWithMembersMustBeJson()
    {
        Assert.False(QueryArguments.TryRead(Method, QueryOf("?size=large"), out _, out var fault));
        Mentions.All(fault, "size", "not valid JSON", "complex type");
        Assert.False(QueryArguments.Fit(Method));
    }

    private static ContractMethod Method => ServiceContract.Of(typeof(IQueried)).Contract!.Methods.Single();

    private static QueryCollection QueryOf(string query) => new(QueryHelpers.ParseQuery(query));

    [MeshService("queried")]
    private interface IQueried
    {
        [ReadOnly]
        ValueTask Find(string sku, int count, bool hot, string[] tags, Size size);
    }

    [MeshService("optional")]
    private interface IOptional
    {
        [ReadOnly]
        ValueTask Find(FSharpOption<int> count, FSharpValueOption<bool> hot, FSharpOption<string> sku);
    }

    private sealed record Size(int X);
}
