using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Processes;

/// <summary>Every stranger at every port, as documented in <c>docs/operations/security.md</c>.</summary>
public sealed class StrangerTests(StrangerNode node) : IClassFixture<StrangerNode>
{
    public static IEnumerable<object[]> Cells => StrangerTable.Cells.Select(cell => new object[] { cell.Stranger, cell.Port, cell.Said });

    [LinuxTheory(Requires.Tls13)]
    [MemberData(nameof(Cells))]
    public async Task WhatTheTableSaysHappens(string stranger, string port, string said) =>
        Assert.Equal(said, await node.MeetAsync(stranger, port));

    [Fact]
    public void TheTableHasEveryPortAndEveryStranger()
    {
        Assert.Equal(["4053", "4054", "8080", "9110"], StrangerTable.Cells.Select(cell => cell.Port).Distinct());
        Assert.Equal(
            [
                "no certificate", "wrong CA", "expired certificate", "wrong role", "no token", "wrong token",
                "viewer attempting an operator action",
            ],
            StrangerTable.Cells.Select(cell => cell.Stranger).Distinct());
    }
}
