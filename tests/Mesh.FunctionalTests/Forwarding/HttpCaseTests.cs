using Mesh.Faults.HttpCases;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Forwarding;

/// <summary>The cases that <c>.ci/suites/http-cases</c> compares with other proxies, through a node alone.</summary>
public sealed class HttpCaseTests(HttpCaseTests.OneNode node) : IClassFixture<HttpCaseTests.OneNode>
{
    public static TheoryData<string> Cases => [.. HttpCaseList.All.Select(one => one.What)];

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task WhatComesIsRight(string what) =>
        Assert.Null(await node.Trial.RunAsync(HttpCaseList.All.Single(one => one.What == what)));

    /// <summary>A node in front of two servers.</summary>
    public sealed class OneNode : IAsyncLifetime
    {
        private readonly List<IAsyncDisposable> _running = [];

        internal HttpTrial Trial { get; private set; } = null!;

        public async Task InitializeAsync()
        {
            var (port, first, second) = (Ports.Free(), new ScriptedServer(), new ScriptedServer());
            _running.AddRange([first, second]);
            _running.Add(await CaseProxy.StartMeshAsync(port, [first.Port, second.Port]));
            Trial = new HttpTrial(port, [first, second]);
        }

        public async Task DisposeAsync()
        {
            foreach (var one in Enumerable.Reverse(_running))
            {
                await one.DisposeAsync();
            }
        }
    }
}
