using Mesh.Tests.Support;
using Xunit.Sdk;

namespace Mesh.Tests.Hosting;

/// <summary>Many tests of faults rely on <see cref="Mentions"/>, and would pass unnoticed if it took too much.</summary>
public sealed class MentionsTests
{
    private const string Text = "a.port is -1, not 20 to 1,000.";

    [Theory]
    [InlineData(true, "a.port", "-1", "20", "1,000")]
    [InlineData(false, "20", "-1")]
    [InlineData(false, "20", "20")]
    [InlineData(false, "a")]
    [InlineData(false, "port")]
    [InlineData(false, "1")]
    [InlineData(false, "2")]
    [InlineData(false, "0")]
    public void PartsCountWholeAndInTheirOrder(bool has, params string[] parts) => Assert.Equal(has, Mentions.Has(Text, parts));

    [Fact]
    public void WhatIsMissingOrTooMuchFails()
    {
        Assert.ThrowsAny<XunitException>(() => Mentions.All(null, "20"));
        Assert.ThrowsAny<XunitException>(() => Mentions.All(Text));
        Assert.ThrowsAny<XunitException>(() => Mentions.All(Text, ""));
        Assert.ThrowsAny<XunitException>(() => Mentions.Any([Text], "21"));
        Assert.ThrowsAny<XunitException>(() => Mentions.Each([Text], ["21"]));
        Assert.ThrowsAny<XunitException>(() => Mentions.Each([Text, Text], ["20"]));
    }
}
